/**
 * The admin client of kafkajs.
 */
import { keepingAlive } from '@skarab/base';
import type { Cluster } from '../cluster.ts';
import { Instrumentation, networkEvents, type On } from '../instrumentation.ts';
import { lenient } from '../lenient-options.ts';
import type { Logger } from '../logger.ts';
import type { RetryOptions } from '../retry.ts';
import { translatedError } from '../translated-error.ts';
import { createAcls, deleteAcls, describeAcls } from './acls.ts';
import { AdminAccess } from './admin-access.ts';
import { alterConfigs, describeConfigs } from './configs.ts';
import { deleteGroups, describeGroups, type GroupDescriptions, type GroupOverview, listGroups } from './groups.ts';
import {
  deleteTopicRecords,
  fetchOffsets,
  fetchTopicOffsets,
  fetchTopicOffsetsByTimestamp,
  resetOffsets,
  setOffsets,
} from './offsets.ts';
import { alterPartitionReassignments, listPartitionReassignments } from './reassignments.ts';
import { createPartitions, createTopics, deleteTopics, fetchTopicMetadata, type ITopicMetadata } from './topics.ts';

/** The options of `kafka.admin()`. */
export interface AdminConfig {
  retry?: RetryOptions | undefined;
}

const EVENTS = { CONNECT: 'admin.connect', DISCONNECT: 'admin.disconnect', ...networkEvents('admin') } as const;

/** The names of the events that an admin client emits. */
export type AdminEvents = typeof EVENTS;

const CALLS = {
  createTopics,
  createPartitions,
  deleteTopics,
  fetchTopicOffsets,
  fetchTopicOffsetsByTimestamp,
  fetchOffsets,
  setOffsets,
  resetOffsets,
  deleteTopicRecords,
  describeConfigs,
  alterConfigs,
  createAcls,
  describeAcls,
  deleteAcls,
  alterPartitionReassignments,
  listPartitionReassignments,
  deleteGroups,
};

/** The functions of `CALLS` without their first argument. */
type Calls = {
  [Name in keyof typeof CALLS]: (typeof CALLS)[Name] extends (access: AdminAccess, ...args: infer Args) => infer Result
    ? (...args: Args) => Result
    : never;
};

export interface ClusterDescription {
  brokers: { nodeId: number; host: string; port: number }[];
  /** The ID of the controller, or null if there is none. */
  controller: number | null;
  clusterId: string;
}

/** The admin client, with the calls of kafkajs. Create it with `kafka.admin()`. */
export interface Admin extends Calls {
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  /** Returns the names of all topics, including internal topics. */
  listTopics(): Promise<string[]>;
  /** Returns the partitions of the given topics, or of all topics. */
  fetchTopicMetadata(options?: { topics?: string[] }): Promise<{ topics: ITopicMetadata[] }>;
  /** Returns the brokers, the controller and the ID of the cluster. */
  describeCluster(): Promise<ClusterDescription>;
  listGroups(): Promise<{ groups: GroupOverview[] }>;
  /** Returns the state and the members of groups with the classic protocol. */
  describeGroups(groupIds: string[]): Promise<GroupDescriptions>;
  readonly events: AdminEvents;
  on: On<AdminEvents>;
  logger(): Logger;
}

export interface AdminParts extends AdminConfig {
  readonly cluster: Cluster;
  readonly logger: Logger;
}

export function createAdmin({ cluster, retry, logger: rootLogger }: AdminParts): Admin {
  const logger = rootLogger.namespace('Admin');
  const instrumentation = new Instrumentation('admin', EVENTS, logger);
  cluster.observe = instrumentation.observe;
  const access = new AdminAccess(cluster, retry, logger);
  const run = <Result>(call: () => Promise<Result>): Promise<Result> =>
    keepingAlive(call).catch((error: unknown) => Promise.reject(translatedError(error)));
  const bound = Object.entries(CALLS).map(([name, call]) => [
    name,
    (...args: unknown[]) => run(() => (call as (...args: unknown[]) => Promise<unknown>)(access, ...args.map(loosely))),
  ]);
  return {
    ...(Object.fromEntries(bound) as Calls),
    connect: async () => {
      await cluster.connect();
      instrumentation.emit('CONNECT');
    },
    disconnect: async () => {
      cluster.cancelConnects();
      cluster.disconnect();
      instrumentation.emit('DISCONNECT');
    },
    listTopics: async () => (await access.metadata(null)).topics.map(({ name }) => name!),
    fetchTopicMetadata: async (options) => ({ topics: await fetchTopicMetadata(access, options?.topics ?? []) }),
    describeCluster: async () => {
      const { brokers, controllerId, clusterId } = await access.metadata([]);
      const nodes = brokers.map(({ nodeId, host, port }) => ({ nodeId, host, port }));
      return { brokers: nodes, controller: controllerId < 0 ? null : controllerId, clusterId: clusterId ?? '' };
    },
    listGroups: async () => ({ groups: await run(() => listGroups(access)) }),
    describeGroups: async (groupIds) => ({ groups: await run(() => describeGroups(access, groupIds)) }),
    events: EVENTS,
    on: instrumentation.on,
    logger: () => logger,
  };
}

/** Normalizes only `timeout`. Other fields stay as they are, because error messages quote them, even if they are null. */
function loosely(argument: unknown): unknown {
  if (typeof argument !== 'object' || argument === null || !('timeout' in argument)) return argument;
  return { ...argument, timeout: lenient({ timeout: argument.timeout }).timeout || undefined };
}
