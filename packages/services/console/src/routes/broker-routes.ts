/** The routes for brokers and their disks, the quorum, and tiered storage. */

import { partitionName } from '@skarab/base';
import type { ConfigEntry, LogDir } from '@skarab/client';
import type { Route } from '@skarab/http';
import type { BrokerRow, Brokers, Disk, Quorum, QuorumMember, TieredTopic } from '../api/cluster.ts';
import type { Config, Page } from '../api/common.ts';
import { TIERED_ORDERS } from '../core/list-orders.ts';
import { sumOf } from '../core/paging.ts';
import { ifKnown, type Reading, Unknown } from '../core/reading.ts';
import { silentBrokers } from '../health/brokers.ts';
import { type ClusterView, onlinePartitions } from '../host/cluster-view.ts';
import { ConsoleError, partialResults, unlessKafkaError } from '../host/console-error.ts';
import { type Api, typed } from './api.ts';
import { listQuery, loadPage } from './lists.ts';

export const TIERING = 'remote.storage.enable';

export const configsOf = (entries: readonly ConfigEntry[]): Config[] =>
  entries
    .map(({ name, value, source }) => ({ name, value, source, isDefault: source === 'DEFAULT_CONFIG' }))
    .sort((a, b) => a.name.localeCompare(b.name));

export async function describeBrokers(view: ClusterView): Promise<Omit<BrokerRow, 'disks' | 'isSilent'>[]> {
  const { nodes } = await view.description();
  return nodes
    .map(({ nodeId, host, port, rack, isFenced }) => ({ id: nodeId, address: `${host}:${port}`, rack, isFenced }))
    .sort((a, b) => a.id - b.id);
}

export async function describeDisks(view: ClusterView): Promise<ReadonlyMap<number, Reading<Disk[]>>> {
  const diskOf = ({ path, error, totalBytes, usableBytes, replicas }: LogDir): Disk => {
    const size = replicas.reduce((sum, replica) => sum + replica.size, 0);
    const content = error ? { size: undefined, replicaCount: undefined } : { size, replicaCount: replicas.length };
    return { path, error: error?.message, totalBytes, usableBytes, ...content };
  };
  const brokers = [...(await view.logDirs())];
  return new Map(brokers.map(([id, dirs]) => [id, dirs instanceof Unknown ? dirs : dirs.map(diskOf)]));
}

/** @throws ConsoleError 403. */
export async function describeQuorum(view: ClusterView): Promise<Quorum> {
  // A JVM controller logs a stack trace for each request that it rejects.
  await view.requirePermission('DESCRIBE');
  const { leaderId, leaderEpoch, highWatermark, voters, observers } = await view.admin.describeMetadataQuorum();
  // These timestamps come from the leader's clock, which may differ from ours. So use the leader's own timestamp as the
  // current time.
  const nowMs = voters.find(({ nodeId }) => nodeId === leaderId)?.lastCaughtUpTimestamp ?? view.clock.nowMs();
  const members = [...voters, ...observers].map((member): QuorumMember => {
    const { nodeId: id, logEndOffset, lastCaughtUpTimestamp } = member;
    const role = !voters.includes(member) ? 'observer' : id === leaderId ? 'leader' : 'follower';
    const lagMs = lastCaughtUpTimestamp === undefined ? undefined : Math.max(0, nowMs - lastCaughtUpTimestamp);
    return { id, role, lag: Math.max(0, highWatermark - Math.max(0, logEndOffset)), lagMs };
  });
  return { leaderId, leaderEpoch, highWatermark, members };
}

const ifAllowed = async <Result>(view: ClusterView, describe: (view: ClusterView) => Promise<Result>) =>
  (await view.hasPermission('DESCRIBE')) ? unlessKafkaError(describe(view)) : undefined;

async function tieredTopics(view: ClusterView): Promise<string[]> {
  const queries = (await view.topicList()).map(({ name }) => ({ type: 'TOPIC' as const, name, configs: [TIERING] }));
  const described = await partialResults(view.admin.describeConfigs(queries));
  return described.filter(({ configs }) => configs[0]?.value === 'true').map(({ name }) => name);
}

async function describeTieredTopics(view: ClusterView, names: readonly string[]): Promise<TieredTopic[]> {
  const topics = await view.describe(names);
  const all = onlinePartitions(topics);
  const [starts, locals, ends, sizes] = await Promise.all([
    view.offsets(all, 'earliest'),
    view.offsets(all, 'earliest-local'),
    view.offsets(all, 'latest'),
    view.sizes(),
  ]);

  const rowOf = (topic: (typeof topics)[number]): TieredTopic => {
    const partitions = topic.partitions.map(({ partition }) => partitionName({ topic: topic.name, partition }));
    const between = (from: typeof starts, to: typeof starts): number | undefined =>
      sumOf(partitions.map((name) => (from.has(name) && to.has(name) ? to.get(name)! - from.get(name)! : undefined)));
    return {
      name: topic.name,
      remoteOffsets: between(starts, locals),
      localOffsets: between(locals, ends),
      localSize: sumOf(partitions.map((name) => sizes.get(name))),
    };
  };

  return topics.map(rowOf);
}

export function brokerRoutes({ route }: Api): Route[] {
  return [
    route('GET /brokers', 'Describes the brokers and the quorum', { returns: typed<Brokers>() }, async ({ view }) => {
      const [{ clusterId, authorizedOperations = [] }, brokers, silent, disks, quorum] = await Promise.all([
        view.description(),
        describeBrokers(view),
        describeBrokers(view).then((all) => silentBrokers(view, all)),
        ifAllowed(view, describeDisks),
        ifAllowed(view, describeQuorum),
      ]);
      return {
        clusterId,
        brokers: brokers.map((broker) => ({
          ...broker,
          isSilent: silent.has(broker.id),
          disks: ifKnown(disks?.get(broker.id)),
        })),
        quorum,
        operations: authorizedOperations,
      };
    }),
    route(
      'GET /brokers/:id/configs',
      'Lists the configurations of a broker',
      { returns: typed<{ configs: Config[] }>() },
      async ({ view, param }) => {
        const name = param('id');
        // Check the broker first, because the Admin client would wait for an unknown or fenced broker until its
        // timeout.
        const broker = (await describeBrokers(view)).find(({ id }) => String(id) === name);
        if (broker === undefined) throw new ConsoleError(404, `There is no broker ${name}.`, 'Go back to the list.');
        if (broker.isFenced)
          throw new ConsoleError(503, `Broker ${name} is down.`, 'Start it to see its configuration.');
        return { configs: configsOf((await view.admin.describeConfigs({ type: 'BROKER', name })).configs) };
      },
    ),
    route(
      'GET /tiered-storage',
      'Lists the topics with tiered storage',
      { query: listQuery(TIERED_ORDERS), returns: typed<Page<TieredTopic>>() },
      async ({ view }, { query }) => {
        const names = await view.cached('tiered', () => tieredTopics(view));
        return loadPage({ names, orders: TIERED_ORDERS, load: (some) => describeTieredTopics(view, some) }, query);
      },
    ),
  ];
}
