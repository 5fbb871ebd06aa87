/**
 * Writes and deletes keys in a compacted topic. The last value of each key must survive, and deleted keys must stay
 * deleted.
 */
import {
  ApiKey,
  ErrorCode,
  errorName,
  newPartitionProduceData,
  newProduceRequest,
  newTopicProduceData,
  type ProduceResponse,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import type { RawClient } from '../../../harness/raw-client/raw-client.ts';
import { createTopics } from '../topics.ts';
import { readPartition } from '../verify.ts';
import type { Workload } from './workload.ts';

const TOPIC = 'keys';
const KEY_COUNT = 12;
const BATCHES_PER_ROUND = 18;
const configs = {
  'cleanup.policy': 'compact',
  'internal.segment.bytes': '3000',
  'min.cleanable.dirty.ratio': '0.01',
  'delete.retention.ms': '0',
};

export class KeyWorkload implements Workload {
  readonly name = TOPIC;
  /**
   * Possible values of each key: the last acknowledged one, followed by unacknowledged ones. Undefined stands for a
   * deletion.
   */
  readonly #values = new Map<string, (string | undefined)[]>();
  readonly #waitForCleaner: () => Promise<void>;
  #count = 0;
  #isCreated = false;

  /** `waitForCleaner` is called when there is something to compact. */
  constructor(waitForCleaner: () => Promise<void>) {
    this.#waitForCleaner = waitForCleaner;
  }

  async work(client: RawClient): Promise<void> {
    await createTopics(client, [{ name: TOPIC, partitions: 1, configs }], true);
    this.#isCreated = true;
    for (let i = 0; i < BATCHES_PER_ROUND; i++) {
      const key = `key-${this.#count % KEY_COUNT}`;
      // Some keys are deleted permanently after their first value.
      const isDeletion = this.#count % KEY_COUNT < 4 && this.#count >= KEY_COUNT;
      await this.#put(client, key, isDeletion ? undefined : `${this.#count}:${'v'.repeat(300)}`);
      this.#count++;
    }
    await this.#waitForCleaner();
  }

  async check(client: RawClient): Promise<void> {
    if (!this.#isCreated) return;
    const found = new Map<string, string | undefined>();
    await readPartition(client, TOPIC, 0, (batch, offset) => {
      if (!batch.isValidCrc()) throw new Error(`${TOPIC} at ${offset}: wrong checksum`);
      for (const { key, value } of batch.records())
        found.set(Buffer.from(key ?? []).toString(), value === null ? undefined : Buffer.from(value).toString());
      return batch.nextOffset;
    });
    for (const [key, values] of this.#values) {
      const value = found.get(key);
      if (!values.includes(value))
        throw new Error(`${key} is ${value?.slice(0, 20)}; expected one of ${values.map((one) => one?.slice(0, 20))}`);
      this.#values.set(key, [value]);
    }
  }

  async #put(client: RawClient, key: string, value: string | undefined): Promise<void> {
    const values = this.#values.get(key) ?? [undefined];
    this.#values.set(key, [...values, value]);
    const record = {
      timestamp: Date.now(),
      key: Buffer.from(key),
      value: value === undefined ? null : Buffer.from(value),
    };
    const partitionData = [newPartitionProduceData({ index: 0, records: buildBatch({ records: [record] }) })];
    const topicData = [newTopicProduceData({ name: TOPIC, partitionData })];
    const request = newProduceRequest({ acks: -1, timeoutMs: 10_000, transactionalId: null, topicData });
    const response = await client.call<ProduceResponse>(ApiKey.PRODUCE, 12, request);
    const errorCode = response.responses[0]!.partitionResponses[0]!.errorCode;
    if (errorCode !== ErrorCode.NONE) throw new Error(`${key}: ${errorName(errorCode)}`);
    this.#values.set(key, [value]);
  }
}
