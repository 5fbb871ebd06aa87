/**
 * Appends the messages of a test to a topic, with one batch per partition unless the messages are large.
 */
import type { LocalClient } from '@skarab/broker';
import type { TopicImage } from '@skarab/metadata';
import {
  ApiError,
  ErrorCode,
  errorName,
  newPartitionProduceData,
  newProduceRequest,
  newTopicProduceData,
  produceApi,
} from '@skarab/protocol';
import { BatchBuilder, partitionForKey, type SimpleRecord } from '@skarab/records';
import { describeMissingTopic, type LocalBrokers, leaderOf, topicOf } from './local-brokers.ts';
import { type NewMessage, toNewMessage, toRecord } from './new-message.ts';

import { createMissingTopic } from './topic-creation.ts';
import { type WaitOptions, waitFor } from './waiting.ts';

/** Where a message was stored. */
export interface MessagePosition {
  /** The number of the partition, which starts at 0. */
  readonly partition: number;
  /** The message's place in its partition, which starts at 0. */
  readonly offset: number;
}

/** A message, and its index in the list that was passed to `produce`. */
interface Placed {
  readonly index: number;
  readonly record: SimpleRecord;
}

/** The size limit of a batch, which is well below the default of `max.message.bytes`. */
const MAX_BATCH_BYTES = 512 << 10;
const ACKS_ALL = -1;
const REQUEST_TIMEOUT_MS = 30_000;
/** The errors after which an append is retried. That is safe, because nothing was appended. */
const RETRIED: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
]);

export class MessageWriter {
  readonly #brokers: LocalBrokers;
  /** Counts the `produce` calls. The count selects the partition for messages without a key. */
  #calls = 0;

  constructor(brokers: LocalBrokers) {
    this.#brokers = brokers;
  }

  /**
   * Returns the position of each message, in the order of the messages.
   *
   * @throws ApiError
   * @throws RangeError
   * @throws TypeError
   */
  async produce(
    topicName: string,
    given: readonly (string | Uint8Array | NewMessage)[],
    options: WaitOptions,
  ): Promise<MessagePosition[]> {
    const messages = given.map(toNewMessage);
    const nowMs = this.#brokers.nowMs();
    const records = messages.map((message) => toRecord(message, nowMs));
    const topic = topicOf(this.#brokers, topicName) ?? (await this.#createTopic(topicName));
    const partitions = messages.map(({ partition }, i) => partition ?? this.#partitionFor(topic, records[i]!));
    for (const partition of partitions) checkPartition(topic, partition);
    this.#calls++;

    const positions: MessagePosition[] = [];
    const placed = records.map((record, index) => ({ index, record }));
    const byPartition = Map.groupBy(placed, ({ index }) => partitions[index]!);

    await Promise.all(
      [...byPartition].map(async ([partition, group]) => {
        for (const batch of inBatches(group)) {
          const baseOffset = await this.#append(topicName, partition, batch, options);
          for (const [i, { index }] of batch.entries()) positions[index] = { partition, offset: baseOffset + i };
        }
      }),
    );
    return positions;
  }

  #partitionFor({ partitions }: TopicImage, { key }: SimpleRecord): number {
    return key === null ? this.#calls % partitions.length : partitionForKey(key, partitions.length);
  }

  async #createTopic(name: string): Promise<TopicImage> {
    await createMissingTopic(this.#brokers, name);
    const topic = topicOf(this.#brokers, name);
    if (topic === undefined) throw new Error(describeMissingTopic(this.#brokers, name));
    return topic;
  }

  /** Returns the offset of the first message. Waits while the partition has no leader. */
  #append(topicName: string, partition: number, batch: readonly Placed[], options: WaitOptions): Promise<number> {
    let reason = 'the partition has no leader';
    const attempt = async (): Promise<number | undefined> => {
      const topic = topicOf(this.#brokers, topicName);
      const leader = topic && leaderOf(this.#brokers, topic, partition);
      if (topic === undefined || leader === undefined) return undefined;
      const { errorCode, errorMessage, baseOffset } = await produce(leader, topic, partition, batch);
      if (errorCode === ErrorCode.NONE) return Number(baseOffset);
      reason = errorMessage ?? errorName(errorCode);
      if (!RETRIED.has(errorCode))
        throw new ApiError(errorCode, `cannot produce to ${topicName}-${partition}: ${reason}`);
      return undefined;
    };
    return waitFor(attempt, options, (within) => `cannot produce to ${topicName}-${partition} ${within}: ${reason}`);
  }
}

function* inBatches(messages: readonly Placed[]): Generator<Placed[]> {
  let batch: Placed[] = [];
  let size = 0;
  for (const message of messages) {
    const { key, value } = message.record;
    const added = (key?.length ?? 0) + (value?.length ?? 0);
    if (batch.length > 0 && size + added > MAX_BATCH_BYTES) {
      yield batch;
      batch = [];
      size = 0;
    }
    batch.push(message);
    size += added;
  }
  if (batch.length > 0) yield batch;
}

async function produce(
  leader: LocalClient,
  { name, id }: TopicImage,
  index: number,
  batch: readonly Placed[],
): Promise<{ readonly errorCode: ErrorCode; readonly errorMessage: string | null; readonly baseOffset: bigint }> {
  const builder = new BatchBuilder();
  for (const { record } of batch) builder.append(record);
  const partitionData = [newPartitionProduceData({ index, records: builder.build() })];
  const topicData = [newTopicProduceData({ name, topicId: id, partitionData })];
  const request = newProduceRequest({ acks: ACKS_ALL, timeoutMs: REQUEST_TIMEOUT_MS, topicData });
  const response = await leader.call(produceApi, request);
  const result = response!.responses[0]!.partitionResponses[0]!;
  const [recordError] = result.recordErrors;
  return { ...result, errorMessage: recordError?.batchIndexErrorMessage ?? result.errorMessage };
}

function checkPartition({ name, partitions }: TopicImage, partition: number): void {
  if (partitions[partition] !== undefined) return;
  const last = partitions.length - 1;
  throw new RangeError(`topic '${name}' has no partition ${partition}; its partitions are 0 to ${last}`);
}
