/** Asks the nodes of a cluster for their state. */
import { type Admin, AdminError, type DescribedResource, type QuorumReplica } from '@skarab/client';
import type { ClusterState } from '../../core/cluster/cluster-state.ts';
import { removedVolumes } from '../../core/cluster/decide/scale-down.ts';
import type { BrokerState, KafkaState, PartitionState, QuorumState } from '../../core/cluster/observed.ts';
import type { ClusterSpec } from '../../core/cluster/spec/cluster-spec.ts';
import type { StringMap } from '../../core/objects.ts';
import type { ClusterConnection } from '../cluster-connection.ts';

export const READ_TIMEOUT_MS = 3000;
const LIMITS = { timeoutMs: READ_TIMEOUT_MS };
/** Listing and describing all topics of a large cluster needs a longer timeout. */
const TOPIC_LIMITS = { timeoutMs: 15_000 };
/**
 * A quorum member counts as caught up if it was last caught up at most this long ago. The value is the default of
 * `controller.quorum.fetch.timeout.ms`.
 */
const CAUGHT_UP_MS = 2000;
const FETCHING_MS = 10_000;
const REBALANCER_TOPIC = '__skarab_rebalancer';
const GONE = ['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID'];

export async function readQuorum(controllers: Admin): Promise<QuorumState> {
  const { leaderId, voters, observers } = await controllers.describeMetadataQuorum(LIMITS);
  const { nodes } = await controllers.describeCluster(LIMITS);
  // These timestamps come from the leader's clock. The leader is always caught up, so the highest timestamp is the
  // current time on that clock.
  const nowMs = Math.max(...voters.map(({ lastCaughtUpTimestamp = 0 }) => lastCaughtUpTimestamp));
  const memberOf =
    (isVoter: boolean) =>
    ({ nodeId: id, directoryId, lastFetchTimestamp = 0, lastCaughtUpTimestamp = 0 }: QuorumReplica) => ({
      id,
      directoryId,
      isVoter,
      isFetching: nowMs - lastFetchTimestamp < FETCHING_MS,
      isCaughtUp: nowMs - lastCaughtUpTimestamp < CAUGHT_UP_MS,
    });
  return {
    leaderId,
    members: [...voters.map(memberOf(true)), ...observers.map(memberOf(false))],
    registeredIds: nodes.map(({ nodeId }) => nodeId),
  };
}

/**
 * Reads the brokers, partitions and dynamic configurations. Only the brokers whose IDs are in `running` are asked
 * directly.
 */
export async function readKafka(
  connection: ClusterConnection,
  spec: ClusterSpec,
  clusterState: ClusterState,
  running: ReadonlySet<number>,
  minIsrCache: Map<string, number>,
): Promise<KafkaState> {
  const { admin } = connection;
  const { nodes } = await admin.describeCluster({ ...LIMITS, includeFencedBrokers: true });

  const readBroker = async ({ nodeId: id, isFenced }: (typeof nodes)[number]): Promise<BrokerState> => {
    if (isFenced || !running.has(id)) return { id, isFenced };
    const losesVolume = clusterState.nodes.some((node) => node.id === id && removedVolumes(spec, node).length > 0);
    const own = await admin.describeConfigs({ type: 'BROKER', name: String(id) }, LIMITS).catch(() => undefined);
    const dirs = losesVolume ? await admin.describeLogDirs(id, LIMITS).catch(() => undefined) : undefined;
    const counts = dirs?.logDirs
      .filter(({ error }) => error === undefined)
      .map(({ path, replicas }) => [path, replicas.length]);
    return {
      id,
      isFenced,
      config: own && valuesOf(own, 'DYNAMIC_BROKER_CONFIG'),
      replicaCounts: counts && Object.fromEntries(counts),
    };
  };

  const [brokers, defaults, { features }, quotas] = await Promise.all([
    Promise.all(nodes.map(readBroker)),
    admin.describeConfigs({ type: 'BROKER', name: '' }, LIMITS),
    admin.describeFeatures(LIMITS),
    clusterState.hasQuotas ? admin.describeQuotas({ entity: { user: null }, ...LIMITS }) : [],
  ]);
  const partitions = await readPartitions(admin, minIsrCache);
  const isScaling = clusterState.nodes.some(
    (node) =>
      node.isLeaving || node.needsReplicas || node.roles.length > (spec.pools.get(node.pool)?.roles.length ?? 0),
  );
  const hasRebalanced = partitions.some(({ topic }) => topic === REBALANCER_TOPIC);

  return {
    brokers,
    partitions,
    config: valuesOf(defaults, 'DYNAMIC_DEFAULT_BROKER_CONFIG'),
    defaultQuotas: quotas.find(({ entity }) => entity.clientId === undefined)?.quotas ?? {},
    metadataLevel: features.find(({ name }) => name === 'metadata.version')?.level ?? 0,
    isMoving:
      (hasRebalanced && spec.rebalances.length > 0 && (await isExecuting(connection))) ||
      (isScaling && (await admin.listPartitionReassignments(undefined, LIMITS)).length > 0),
  };
}

/**
 * Returns whether a rebalance is in progress. If an earlier operator process left an automatic rebalance unfinished,
 * this also resumes it. Otherwise, its throttles would never be removed.
 */
async function isExecuting(connection: ClusterConnection): Promise<boolean> {
  const { executions } = await connection.rebalancer();
  const status = (await executions.latest().catch(() => undefined))?.status;
  if (status?.state !== 'running' && status?.state !== 'stopping') return false;
  // `resume` fails with BUSY if the execution is still running, which is fine.
  if (status.origin.reason === SCALING) (await executions.resume().catch(() => undefined))?.ended.catch(() => {});
  return true;
}

/** The `origin.reason` that marks the automatic rebalances after a scale-up or before a scale-down. */
export const SCALING = 'scaling';

function valuesOf({ configs }: DescribedResource, wanted: string): StringMap {
  return Object.fromEntries(
    configs.filter(({ source }) => source === wanted).map(({ name, value }) => [name, value ?? '']),
  );
}

/**
 * Returns the results of an Admin call for many topics, ignoring the topics that have been deleted since they were
 * listed.
 */
function ignoringDeletedTopics<Result>(results: Promise<Result[]>): Promise<Result[]> {
  return results.catch((error: unknown) => {
    if (error instanceof AdminError && error.failures.values().every(({ code }) => GONE.includes(code)))
      return error.results as Result[];
    throw error;
  });
}

/**
 * Reads all partitions. `min.insync.replicas` can only block a restart while a replica is out of sync, so it comes from
 * the cache `minimums` for all other topics.
 */
async function readPartitions(admin: Admin, minimums: Map<string, number>): Promise<PartitionState[]> {
  const names = (await admin.listTopics({ includeInternal: true, ...TOPIC_LIMITS })).map(({ name }) => name);
  if (names.length === 0) return [];
  const topics = await ignoringDeletedTopics(admin.describeTopics(names, TOPIC_LIMITS));

  const queries = topics
    .filter(
      ({ name, partitions }) =>
        !minimums.has(name) || partitions.some((one) => one.inSyncReplicas.length < one.replicas.length),
    )
    .map(({ name }) => ({ type: 'TOPIC' as const, name, configs: ['min.insync.replicas'] }));
  const configs = queries.length === 0 ? [] : await ignoringDeletedTopics(admin.describeConfigs(queries, TOPIC_LIMITS));
  for (const {
    name,
    configs: [entry],
  } of configs)
    minimums.set(name, Number(entry?.value ?? 1));

  return topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partition, leader, replicas, inSyncReplicas: isr }) => ({
      topic,
      partition,
      leader,
      replicas,
      isr,
      minIsr: minimums.get(topic) ?? replicas.length,
    })),
  );
}
