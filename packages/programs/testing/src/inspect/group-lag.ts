/**
 * Waits until a group has consumed all messages of its topics and committed its offsets.
 */
import { getOrInsert } from '@skarab/base';
import {
  describeShareGroupOffsetsApi,
  newDescribeShareGroupOffsetsRequest,
  newDescribeShareGroupOffsetsRequestGroup,
  newOffsetFetchRequest,
  newOffsetFetchRequestGroup,
  offsetFetchApi,
} from '@skarab/protocol';
import { describeGroup, describeMissingGroup, type Group, readGroups } from './group.ts';
import type { LocalBrokers } from './local-brokers.ts';
import { TopicReader } from './topic-reader.ts';
import { type WaitOptions, waitFor } from './waiting.ts';

interface PartitionLag {
  readonly topic: string;
  readonly partition: number;
  /** Number of committed messages that the group has not consumed, or `UNKNOWN`. */
  readonly lag: number;
  /** The group's committed offset, or undefined if it has not committed one. */
  readonly committed: number | undefined;
}

/** The lag of a share group that has not acknowledged a message yet. */
const UNKNOWN = -1;

export async function untilConsumed(brokers: LocalBrokers, groupId: string, options: WaitOptions): Promise<void> {
  let groups: ReadonlyMap<string, Group> = new Map();
  let lags: readonly PartitionLag[] = [];
  const meter = new LagMeter(brokers);
  const attempt = async (): Promise<true | undefined> => {
    groups = await readGroups(brokers);
    const group = groups.get(groupId);
    lags = group === undefined ? [] : await meter.measure(group);
    return lags.length > 0 && lags.every(({ lag }) => lag === 0) ? true : undefined;
  };
  await waitFor(attempt, options, (within) => {
    const group = groups.get(groupId);
    const goal = `group '${groupId}' has not consumed all messages ${within}`;
    if (group === undefined) return `${goal}: ${describeMissingGroup(groups, groupId)}`;
    return `${goal}:${lags.map(describeLag).join('')}\n  ${describeGroup(group)}`;
  });
}

function describeLag({ topic, partition, lag, committed }: PartitionLag): string {
  const position = committed === undefined ? 'no committed offset' : `committed offset ${committed}`;
  return `\n  ${topic}-${partition}: lag ${lag === UNKNOWN ? 'unknown' : lag}, ${position}`;
}

/**
 * Measures the lag of a group. It counts messages rather than offsets, because transaction markers and compacted
 * records take offsets too.
 */
class LagMeter {
  readonly #brokers: LocalBrokers;
  readonly #readers = new Map<string, TopicReader>();

  constructor(brokers: LocalBrokers) {
    this.#brokers = brokers;
  }

  /** Returns the lag of all partitions that are assigned or have a committed offset. */
  async measure(group: Group): Promise<PartitionLag[]> {
    if (group.type === 'share') return shareLags(group);
    const committed = await this.#committedOffsets(group);
    for (const { topic, partitions } of group.members.flatMap(({ assigned }) => assigned)) {
      const offsets = getOrInsert(committed, topic, () => new Map<number, number | undefined>());
      for (const partition of partitions) if (!offsets.has(partition)) offsets.set(partition, undefined);
    }
    const lags: PartitionLag[] = [];
    for (const [topic, offsets] of [...committed].sort()) {
      const reader = getOrInsert(this.#readers, topic, () => new TopicReader(this.#brokers, topic));
      await reader.read();
      for (const [partition, offset] of [...offsets].sort(([a], [b]) => a - b))
        lags.push({ topic, partition, lag: reader.countFrom(partition, offset ?? 0), committed: offset });
    }
    return lags;
  }

  /** Returns the committed offsets by topic and partition. Topics that no longer exist are left out. */
  async #committedOffsets({ groupId, coordinator }: Group): Promise<Map<string, Map<number, number | undefined>>> {
    const groups = [newOffsetFetchRequestGroup({ groupId, topics: null })];
    const response = await coordinator.call(offsetFetchApi, newOffsetFetchRequest({ groups }));
    const { byId } = this.#brokers.image().topics;
    return new Map(
      response!.groups[0]!.topics.flatMap(({ topicId, partitions }) => {
        const topic = byId.get(topicId);
        // Treat a negative offset as not committed. kafkajs commits negative offsets for its default positions.
        const offsets = partitions.map(({ partitionIndex, committedOffset }) => {
          return [partitionIndex, committedOffset < 0n ? undefined : Number(committedOffset)] as const;
        });
        return topic === undefined ? [] : [[topic.name, new Map(offsets)] as const];
      }),
    );
  }
}

async function shareLags({ groupId, coordinator }: Group): Promise<PartitionLag[]> {
  const groups = [newDescribeShareGroupOffsetsRequestGroup({ groupId, topics: null })];
  const response = await coordinator.call(
    describeShareGroupOffsetsApi,
    newDescribeShareGroupOffsetsRequest({ groups }),
  );
  return response!.groups[0]!.topics.flatMap(({ topicName: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, startOffset, lag }) => ({
      topic,
      partition,
      lag: Number(lag),
      committed: startOffset === -1n ? undefined : Number(startOffset),
    })),
  );
}
