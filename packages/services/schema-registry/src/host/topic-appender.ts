/**
 * Appends records to the schemas topic with the caller's producer ID, epoch and sequence numbers. The producer of
 * `@skarab/client` cannot be used, because it chooses these values itself.
 */

import { TransportError } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import { Attempts } from '@skarab/connections';
import {
  ApiError,
  ErrorCode,
  errorName,
  isRetriable,
  newTopicProduceData,
  produceApi,
  withVersions,
} from '@skarab/protocol';
import { BatchBuilder } from '@skarab/records';
import type { RecordSequence } from '../core/record-sequence.ts';
import { encodeRecord, type RegistryRecord } from '../core/registry-record.ts';

const ACKS_ALL = -1;
/** Use an older version of Produce, because later versions identify topics by ID instead of by name. */
const produceByName = withVersions(produceApi, { max: 12 });

export class TopicAppender {
  readonly #topic: string;
  readonly #context: ReturnType<Kafka['open']>;

  constructor(kafka: Kafka, topic: string) {
    this.#topic = topic;
    this.#context = kafka.open({}, false, 'producer');
  }

  /**
   * Appends records as one batch and returns the offset of the last record. Without a `sequence`, a retry may append
   * them twice.
   *
   * Code path: registration, step 7 — produces the records to `_schemas` with acks=all, under the leader's epoch.
   *
   * @throws ApiError or TransportError. After most of these errors, the broker may still append the records.
   */
  async append(records: readonly RegistryRecord[], timeoutMs: number, sequence?: RecordSequence): Promise<number> {
    const { clock, random, cluster } = this.#context;
    const endMs = clock.monotonicMs() + timeoutMs;
    const builder = new BatchBuilder();
    const timestamp = clock.nowMs();
    for (const record of records) builder.append({ ...encodeRecord(record), timestamp });
    const batch = builder.build(sequence?.begin(records.length));
    const offset = await new Attempts(cluster.settings.retry, { clock, random }).repeat(
      () => this.#send(batch, endMs),
      timeoutMs,
    );
    sequence?.written();
    return offset + records.length - 1;
  }

  close(): Promise<void> {
    return this.#context.close();
  }

  /** Sends one batch to the partition's leader, and resolves with the offset of its first record. */
  async #send(batch: Uint8Array, endMs: number): Promise<number> {
    const { clock, cluster } = this.#context;
    const topic = newTopicProduceData({ name: this.#topic, partitionData: [{ index: 0, records: batch }] });
    const leader = await cluster.leaderOf(this.#topic, 0, Math.max(1, endMs - clock.monotonicMs()));
    // Check the deadline again. Finding the partition's leader may have taken so long that another registry node is now
    // the registry's leader.
    const timeoutMs = Math.ceil(endMs - clock.monotonicMs());
    if (timeoutMs <= 0)
      throw new TransportError('TIMEOUT', `cannot write to the topic ${this.#topic} in time`, { retriable: true });
    const request = { transactionalId: null, acks: ACKS_ALL, timeoutMs, topicData: [topic] };
    const { responses } = await cluster.send(leader.nodeId, produceByName, request, timeoutMs);
    const { errorCode, baseOffset } = responses[0]!.partitionResponses[0]!;
    if (errorCode === ErrorCode.NONE) return Number(baseOffset);
    if (isRetriable(errorCode)) cluster.metadata.markStale(leader);
    throw new ApiError(errorCode, `cannot write to the topic ${this.#topic}: ${errorName(errorCode)}`);
  }
}
