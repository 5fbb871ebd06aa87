/** Reads topics and their offsets. What fails becomes `Unknown`, and is never silently left out. */
import { partitionName } from '@skarab/base';
import type { OffsetSpec, TopicDescription, TopicPartition } from '@skarab/client';
import { brokerCause } from '../core/health/findings.ts';
import { missingBrokers } from '../core/health/partition-rules.ts';
import { type Readings, Unknown } from '../core/reading.ts';
import { type ClusterView, onlinePartitions } from './cluster-view.ts';
import { readEach, unlessKafkaError } from './console-error.ts';

/** A reassignment is only a notice, so the console does not wait long for the controller. */
const REASSIGNMENTS_MS = 2000;

export const readTopics = (view: ClusterView, names: Iterable<string>): Promise<Readings<TopicDescription>> =>
  readEach(view.admin.describeTopics([...new Set(names)]), ({ name }) => name);

export async function readOffsets(
  view: ClusterView,
  partitions: readonly TopicPartition[],
  at: OffsetSpec,
  isolationLevel: 'read_committed' | 'read_uncommitted' = 'read_uncommitted',
): Promise<Readings<number>> {
  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, at }));
  const found = await readEach(view.admin.listOffsets(queries, { isolationLevel }), partitionName);
  return (name) => {
    const one = found(name);
    return one instanceof Unknown ? one : one.offset;
  };
}

/** Reads the end offsets of topics. If one is unknown, its cause is the leader, or all replicas if there is none. */
export async function readEnds(
  view: ClusterView,
  topics: readonly TopicDescription[],
  isolationLevel?: 'read_committed',
): Promise<Readings<number>> {
  const ends = await readOffsets(view, onlinePartitions(topics), 'latest', isolationLevel);
  const failed = new Map<string, Unknown>();
  for (const { name: topic, partitions } of topics)
    for (const one of partitions) {
      const name = partitionName({ topic, partition: one.partition });
      const end = ends(name);
      if (one.leader === null)
        failed.set(name, new Unknown(`${name} has no leader`, '', missingBrokers([one]).map(brokerCause)));
      // A broker that has died stays the leader until it is fenced.
      else if (end instanceof Unknown && !end.isForbidden)
        failed.set(name, new Unknown(end.reason, end.code, [brokerCause(one.leader)]));
    }
  return (name) => failed.get(name) ?? ends(name);
}

/** Resolves with the replicas that each known reassignment is adding, by `TOPIC-PARTITION`. */
export function readReassignments(view: ClusterView): Promise<ReadonlyMap<string, readonly number[]>> {
  const list = async () =>
    (await view.hasPermission('DESCRIBE'))
      ? view.admin.listPartitionReassignments(undefined, { timeoutMs: REASSIGNMENTS_MS })
      : [];
  return view.cached('reassignments', async () => {
    const moves = await unlessKafkaError(list());
    return new Map(moves?.map((move) => [partitionName(move), move.addingReplicas]));
  });
}
