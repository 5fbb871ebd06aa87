/**
 * Writes numbered records with an idempotent producer, and optionally deletes the first ones. Each remaining record
 * must be in the log once, at its offset.
 */
import {
  ApiKey,
  type DeleteRecordsResponse,
  ErrorCode,
  errorName,
  type ListOffsetsResponse,
  newDeleteRecordsPartition,
  newDeleteRecordsRequest,
  newDeleteRecordsTopic,
  newListOffsetsPartition,
  newListOffsetsRequest,
  newListOffsetsTopic,
} from '@skarab/protocol';
import type { CompressionType } from '@skarab/records';
import type { RawClient } from '../../../harness/raw-client/raw-client.ts';
import { PartitionLedger } from '../ledger.ts';
import { LoadingProducer } from '../load.ts';
import { createTopics, type TopicPlan } from '../topics.ts';
import { verifyPartition } from '../verify.ts';
import type { Workload } from './workload.ts';

const EARLIEST = -2n;
const RECORDS_PER_ROUND = 100;

export class NumberWorkload implements Workload {
  readonly #plan: TopicPlan;
  readonly #ledgers: readonly PartitionLedger[];
  readonly #producer: LoadingProducer;
  readonly #deletes: boolean;
  #isCreated = false;
  /**
   * Offsets before which the records of partition 0 are deleted: the last acknowledged one and the last requested one.
   */
  #deletedBefore: readonly [acknowledged: number, attempted: number] = [0, 0];

  /** The topic has one partition per codec. */
  constructor(name: string, codecs: readonly CompressionType[], deletes: boolean) {
    // Rolls a segment every few batches.
    this.#plan = { name, partitions: codecs.length, configs: { 'internal.segment.bytes': '6000' } };
    this.#ledgers = codecs.map((codec, partition) => new PartitionLedger(name, partition, codec));
    this.#producer = new LoadingProducer(this.#ledgers, 1);
    this.#deletes = deletes;
  }

  get name(): string {
    return this.#plan.name;
  }

  async work(client: RawClient, port: number): Promise<void> {
    await createTopics(client, [this.#plan], true);
    this.#isCreated = true;
    const sent = (): number => this.#ledgers.reduce((sum, { nextSequence }) => sum + nextSequence, 0);
    const enough = sent() + RECORDS_PER_ROUND;
    await this.#producer.run(port, {
      get stopped() {
        return sent() >= enough;
      },
    });
    if (this.#deletes) await this.#deleteRecords(client, Math.max(0, this.#ledgers[0]!.acknowledged - 20));
  }

  async check(client: RawClient): Promise<void> {
    if (!this.#isCreated) return;
    const start = await this.#startOffset(client);
    const [acknowledged, attempted] = this.#deletedBefore;
    if (start < acknowledged || start > attempted)
      throw new Error(
        `${this.name}-0 starts at ${start}; DeleteRecords was acknowledged for ${acknowledged} and requested for ${attempted}`,
      );
    this.#deletedBefore = [start, start];
    for (const [i, ledger] of this.#ledgers.entries()) {
      const from = i === 0 ? start : 0;
      await verifyPartition(client, ledger, from, from);
    }
  }

  async #deleteRecords(client: RawClient, offset: number): Promise<void> {
    this.#deletedBefore = [this.#deletedBefore[0], offset];
    const partitions = [newDeleteRecordsPartition({ partitionIndex: 0, offset: BigInt(offset) })];
    const topics = [newDeleteRecordsTopic({ name: this.name, partitions })];
    const request = newDeleteRecordsRequest({ topics, timeoutMs: 5000 });
    const response = await client.call<DeleteRecordsResponse>(ApiKey.DELETE_RECORDS, 2, request);
    const errorCode = response.topics[0]!.partitions[0]!.errorCode;
    if (errorCode !== ErrorCode.NONE) throw new Error(`delete records of ${this.name}: ${errorName(errorCode)}`);
    this.#deletedBefore = [offset, offset];
  }

  async #startOffset(client: RawClient): Promise<number> {
    const partitions = [newListOffsetsPartition({ partitionIndex: 0, timestamp: EARLIEST })];
    const topics = [newListOffsetsTopic({ name: this.name, partitions })];
    const response = await client.call<ListOffsetsResponse>(ApiKey.LIST_OFFSETS, 7, newListOffsetsRequest({ topics }));
    const { errorCode, offset } = response.topics[0]!.partitions[0]!;
    if (errorCode !== ErrorCode.NONE) throw new Error(`start of ${this.name}-0: ${errorName(errorCode)}`);
    return Number(offset);
  }
}
