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
  /** How failed calls are retried. Its fields override those of the option `retry` of `Kafka`. */
  retry?: RetryOptions | undefined;
}

const EVENTS = { CONNECT: 'admin.connect', DISCONNECT: 'admin.disconnect', ...networkEvents('admin') } as const;

/** The names of the events that an admin client emits. */
export type AdminEvents = typeof EVENTS;

const CALLS = {
  /** Creates topics. Returns false if some already existed, and there was no other failure. */
  createTopics,
  /** Raises the number of partitions of each topic to its `count`. */
  createPartitions,
  /** Deletes topics with all their messages. */
  deleteTopics,
  /** Returns the first offset (`low`) and the end offset (`high` and `offset`) of each partition of a topic. */
  fetchTopicOffsets,
  /**
   * Returns the first offset at or after the timestamp in each partition, or the end offset if there is no such
   * message.
   */
  fetchTopicOffsetsByTimestamp,
  /**
   * Returns the offsets that a group has committed. A partition without a committed offset has the offset '-1'. Without
   * `topics`, it lists all topics with offsets.
   */
  fetchOffsets,
  /**
   * Commits offsets for a group.
   *
   * @throws KafkaJSNonRetriableError while the group has members.
   */
  setOffsets,
  /** Makes the group start at the end of a topic, or at its beginning with `earliest`. */
  resetOffsets,
  /**
   * Deletes the records before the given offsets; -1 stands for the end.
   *
   * @throws KafkaJSDeleteTopicRecordsError
   */
  deleteTopicRecords,
  /** Returns the configurations of topics or brokers, with the source of each value. */
  describeConfigs,
  /** Replaces all configurations of the resources. Configurations that are omitted are reset to their defaults. */
  alterConfigs,
  /** Creates ACLs, and resolves with true. They take effect only in clusters that have an authorizer. */
  createAcls,
  /** Returns the ACLs that match the filter, grouped by resource. */
  describeAcls,
  /** Deletes the ACLs that match one of the filters, and returns them. */
  deleteAcls,
  /**
   * Starts to move partitions to other brokers.
   *
   * @throws KafkaJSAggregateError, with one error for each partition that has failed.
   */
  alterPartitionReassignments,
  /** Returns the reassignments in progress. If `topics` is given, only the partitions that it lists are included. */
  listPartitionReassignments,
  /**
   * Deletes groups.
   *
   * @throws KafkaJSDeleteGroupsError, which lists the groups that could not be deleted.
   */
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

/** An admin client that implements the kafkajs API. Create it with `kafka.admin()`. */
export interface Admin extends Calls {
  /** Checks that a broker can be reached, with retries, and emits CONNECT. */
  connect(): Promise<void>;
  /** Closes the connections, and emits DISCONNECT. */
  disconnect(): Promise<void>;
  /** Returns the names of all topics, including internal topics. */
  listTopics(): Promise<string[]>;
  /** Returns the partitions of the given topics, or of all topics. */
  fetchTopicMetadata(options?: { topics?: string[] }): Promise<{ topics: ITopicMetadata[] }>;
  /** Returns the brokers, the controller and the ID of the cluster. */
  describeCluster(): Promise<ClusterDescription>;
  /** Returns the groups of all brokers, each with its protocol type. */
  listGroups(): Promise<{ groups: GroupOverview[] }>;
  /** Returns the state and the members of groups that use the classic protocol. */
  describeGroups(groupIds: string[]): Promise<GroupDescriptions>;
  /** The names of the events for `on`. */
  readonly events: AdminEvents;
  /** Adds a listener for one of the `events`, and returns a function that removes it. */
  on: On<AdminEvents>;
  /** Returns the logger of this admin client. */
  logger(): Logger;
}

export interface AdminDependencies extends AdminConfig {
  readonly cluster: Cluster;
  readonly logger: Logger;
}

export function createAdmin({ cluster, retry, logger: rootLogger }: AdminDependencies): Admin {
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

/**
 * Normalizes the `timeout` field of a call's argument. Other fields are left unchanged, even if they are null, because
 * error messages quote them.
 */
function loosely(argument: unknown): unknown {
  if (typeof argument !== 'object' || argument === null || !('timeout' in argument)) return argument;
  return { ...argument, timeout: lenient({ timeout: argument.timeout }).timeout || undefined };
}
