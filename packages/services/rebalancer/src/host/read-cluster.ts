/** Reads a cluster snapshot through the standard Kafka APIs. It needs no metrics reporter and no metrics topic. */
import { ConcurrencyLimit, getOrInsert, KafkaError } from '@skarab/base';
import { checkResponse } from '@skarab/client/admin';
import {
  type DescribeLogDirsResult,
  describeLogDirsApi,
  ErrorCode,
  listOffsetsApi,
  newListOffsetsPartition,
} from '@skarab/protocol';
import { BROKER_COUNTERS, LOAD_REQUEST, PARTITION_COUNTERS, readCounters } from '@skarab/protocol/load-report';
import { type Capacity, limitDisk } from '../core/cluster/capacities.ts';
import type { BrokerState, ClusterSnapshot, DiskState, PartitionState, TopicState } from '../core/cluster/snapshot.ts';
import { finishInSlices, type HostContext } from './context.ts';
import { readTopics } from './read-topics.ts';

/** Limits a snapshot to the partitions and brokers that an execution currently needs. */
export interface Selection {
  /** The partition numbers, by topic. Only these partitions get `logs` in the snapshot. */
  readonly partitions: ReadonlyMap<string, readonly number[]>;
  /** Only these brokers, and those with replicas of the selected partitions, get `disks` in the snapshot. */
  readonly brokers: ReadonlySet<number>;
}

interface Led {
  readonly name: string;
  readonly state: PartitionState;
}

const BROKERS_AT_ONCE = 8;
/** A short timeout for requests to a single broker, because a dead broker stays registered for several seconds. */
const BROKER_TIMEOUT_MS = 5000;
// The special timestamps of ListOffsets. Source: org.apache.kafka.common.requests.ListOffsetsRequest.
const LATEST = -1n;
const EARLIEST = -2n;

/**
 * Reads a snapshot. A broker that does not respond is included without disks.
 *
 * @throws KafkaError if the cluster is unreachable, or the rebalancer lacks a permission.
 */
export async function readCluster(context: HostContext, selection?: Selection): Promise<ClusterSnapshot> {
  const { clusterId, brokers: nodes } = await context.call().describeCluster({ includeFencedBrokers: 'if-supported' });
  const topics = await readTopics(context, selection && [...selection.partitions.keys()]);
  const byName = new Map(topics.map((topic) => [topic.name, topic]));
  const { holders, led } = await finishInSlices(indexByBroker(topics, selection), context.clock);
  const readMs = context.clock.monotonicMs();
  const limit = new ConcurrencyLimit(BROKERS_AT_ONCE);

  const ifItResponds = <Result>(work: Promise<Result>): Promise<Result | undefined> =>
    work.catch((error: unknown) => {
      if (!(error instanceof KafkaError) || !error.retriable) throw error;
      context.logger.debug({ error: error.message }, 'A broker does not respond');
      return undefined;
    });

  const read = async ({ brokerId: id, host, rack, isFenced }: (typeof nodes)[number]): Promise<BrokerState> => {
    const capacity = context.capacities?.get(id) ?? context.capacities?.get(-1) ?? {};
    const { networkIn, networkOut } = capacity;
    const broker = { id, host, rack, isAlive: !isFenced, disks: [], networkIn, networkOut };
    if (isFenced || (selection !== undefined && !selection.brokers.has(id) && !holders.has(id))) return broker;
    const logs = await ifItResponds(readLogs(context, id, byName, selection, capacity));
    if (logs === undefined) return broker;
    if (logs.counters === undefined) await ifItResponds(readOffsets(context, id, led.get(id)));
    return { ...broker, ...logs, latencyMs: await ifItResponds(probe(context, id)) };
  };

  const brokers = await Promise.all(nodes.map((node) => limit.run(() => read(node))));
  for (const id of holders.difference(new Set(brokers.map((broker) => broker.id))))
    brokers.push({ id, host: '', rack: null, isAlive: false, disks: [] });
  return { clusterId, brokers: brokers.sort((a, b) => a.id - b.id), topics, observedMs: 0, readMs };
}

/** Returns the IDs of the brokers that have replicas, and the partitions that each broker leads. */
function* indexByBroker(topics: readonly TopicState[], selection: Selection | undefined) {
  const holders = new Set<number>();
  const led = new Map<number, Led[]>();
  for (const { name, partitions } of topics) {
    for (const state of selection?.partitions.get(name)?.flatMap((index) => partitions[index] ?? []) ?? partitions) {
      for (const id of state.replicas) holders.add(id);
      getOrInsert(led, state.leader, () => []).push({ name, state });
    }
    yield;
  }
  return { holders, led };
}

/**
 * Sends DescribeLogDirs to one broker. It adds the broker's logs to the partitions in `topics`, and returns its disks
 * and counters.
 */
async function readLogs(
  { call, diskCapacityThreshold }: HostContext,
  broker: number,
  topics: ReadonlyMap<string, TopicState>,
  selection: Selection | undefined,
  capacity: Capacity,
): Promise<Pick<BrokerState, 'disks' | 'counters' | 'unknownReplicas'>> {
  const wanted =
    selection && [...selection.partitions].map(([topic, indexes]) => ({ topic, partitions: [...indexes] }));
  // A configured disk size applies to the sum of all logs, so all must be listed then.
  const request = { topics: capacity.disk === undefined ? (wanted ?? null) : null, unknownTaggedFields: LOAD_REQUEST };
  const response = await call(BROKER_TIMEOUT_MS).sendOnce(broker, describeLogDirsApi, request);
  checkResponse(response.errorCode);
  let unknownReplicas = 0;

  for (const [disk, result] of response.results.entries()) {
    for (const { name, partitions } of result.topics) {
      const topic = topics.get(name);
      if (topic === undefined) unknownReplicas += partitions.length;
      for (const entry of partitions) {
        const state = topic?.partitions[entry.partitionIndex];
        const counters = readCounters(PARTITION_COUNTERS, entry);
        const log = { broker, disk, size: Number(entry.partitionSize), isFuture: entry.isFutureKey, counters };
        // Use `concat`, because `push` would allocate spare capacity in each of hundreds of thousands of small arrays.
        if (state?.replicas.includes(broker)) state.logs = state.logs.concat(log);
      }
    }
  }

  const disks = response.results.map((result) => {
    let logBytes = 0;
    for (const { partitions } of result.topics) for (const entry of partitions) logBytes += Number(entry.partitionSize);
    return limitDisk(diskOf(result), capacity, response.results.length, logBytes, diskCapacityThreshold);
  });
  return { disks, counters: readCounters(BROKER_COUNTERS, response), unknownReplicas };
}

function diskOf({ logDir: path, errorCode, isCordoned, totalBytes, usableBytes }: DescribeLogDirsResult): DiskState {
  const isKnown = totalBytes > 0n && usableBytes >= 0n && totalBytes < Number.MAX_SAFE_INTEGER;
  const [total, used] = isKnown ? [totalBytes, totalBytes - usableBytes] : [0, 0];
  return {
    path,
    isOnline: errorCode === ErrorCode.NONE,
    isCordoned,
    totalBytes: Number(total),
    usedBytes: Number(used),
  };
}

/**
 * Measures a broker's latency with a small request, which waits in the same queues as client requests. It takes the
 * faster of two tries, because this process may itself be busy.
 */
async function probe({ call, clock }: HostContext, broker: number): Promise<number> {
  const time = async (): Promise<number> => {
    const startMs = clock.monotonicMs();
    await call(BROKER_TIMEOUT_MS).sendOnce(broker, describeLogDirsApi, { topics: [] });
    return clock.monotonicMs() - startMs;
  };
  return Math.min(await time(), await time());
}

/** Reads the log start and end offsets of the partitions that a broker leads, and stores them in their states. */
async function readOffsets({ call }: HostContext, broker: number, led: readonly Led[] = []): Promise<void> {
  const offsetsAt = async (timestamp: bigint): Promise<Map<string, number>> => {
    const topics = [...Map.groupBy(led, ({ name }) => name)].map(([name, those]) => ({
      name,
      partitions: those.map(({ state }) => newListOffsetsPartition({ partitionIndex: state.partition, timestamp })),
    }));
    const request = { replicaId: -1, isolationLevel: 0, timeoutMs: BROKER_TIMEOUT_MS, topics };
    const response = await call(BROKER_TIMEOUT_MS).sendOnce(broker, listOffsetsApi, request);
    const found = new Map<string, number>();
    for (const { name, partitions } of response.topics)
      for (const { partitionIndex, errorCode, offset } of partitions)
        if (errorCode === ErrorCode.NONE) found.set(`${name}-${partitionIndex}`, Number(offset));
    return found;
  };
  if (led.length === 0) return;

  const ends = await offsetsAt(LATEST);
  const starts = await offsetsAt(EARLIEST);
  for (const { name, state } of led) {
    const [start, end] = [starts, ends].map((offsets) => offsets.get(`${name}-${state.partition}`));
    if (start !== undefined && end !== undefined) state.offsets = { start, end };
  }
}
