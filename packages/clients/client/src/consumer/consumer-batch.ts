import type { Buffer } from 'node:buffer';
import { StateError, type TimeSlice } from '@skarab/base';
import type { Delivery } from '../core/consumer/assigned-partition.ts';
import type { ConsumerRecord } from '../core/consumer/consumer-record.ts';
import type { Lifetime } from '../core/consumer/lifetime.ts';
import type { GroupMetadata, OffsetToCommit } from '../producer/transaction.ts';
import { checkInteger } from './check-integer.ts';
import type { RecordSupply } from './record-supply.ts';

/** Consecutive records of one partition, as `Consumer.batches` returns them. A batch contains at least one record. */
export class ConsumerBatch<Key = Buffer, Value = Buffer> implements Iterable<ConsumerRecord<Key, Value>> {
  /**
   * The records. The array belongs to the application: removing or sorting its elements does not change which records
   * are committed or delivered again.
   */
  readonly records: readonly ConsumerRecord<Key, Value>[];
  readonly #records: readonly ConsumerRecord<Key, Value>[];
  readonly #supply: RecordSupply;
  readonly #delivery: Delivery;
  readonly #group: GroupMetadata | undefined;
  #wasInterrupted = false;
  #hasEnded = false;

  /** @internal Use `Consumer.batches()` instead. */
  constructor(supply: RecordSupply, delivery: Delivery) {
    this.#records = delivery.records as readonly ConsumerRecord<Key, Value>[];
    this.records = this.#records.slice();
    this.#supply = supply;
    this.#delivery = delivery;
    this.#group = supply.subscription.groupMetadata;
  }

  /**
   * Marks the records up to and including this offset as done, so that they can be committed before the whole batch is
   * done. If the loop ends with `break` or an error, only the remaining records are returned again.
   *
   * @throws StateError if the loop has already left the batch, and these records are due to be delivered again.
   * @throws ConfigError if `offset` is not an integer.
   */
  markDone(offset: number): void {
    checkInteger('offset', offset);
    const delivery = this.#delivery;
    if (this.#hasEnded && !this.isDone && this.#records[delivery.done]!.offset <= offset)
      throw new StateError('the loop has left this batch, whose records come again: call markDone before that');
    while ((this.#records[delivery.done]?.offset ?? Number.POSITIVE_INFINITY) <= offset) delivery.done++;
  }

  /** True once all records have been marked with `markDone`. */
  get isDone(): boolean {
    return this.#delivery.done === this.#records.length;
  }

  /**
   * The consumer's time slice, for code that hands out the records one by one and must yield to the event loop.
   * @internal
   */
  get slice(): TimeSlice {
    return this.#supply.slice;
  }

  /** Restarts the timer of `maxPollIntervalMs`. Call this regularly while a record takes a long time to process. */
  keepAlive(): void {
    this.#delivery.checkedDone = -1;
  }

  /**
   * Whether the rest of the batch should still be processed. It becomes false in these cases:
   *
   * - The application has called `seek` or `pause`.
   * - The group gives the partition to another member.
   * - The consumer stops.
   *
   * Once it is false, only records that are marked with `markDone` count as done.
   */
  get isCurrent(): boolean {
    const isCurrent = this.#supply.mayContinue(this.#delivery);
    this.#wasInterrupted ||= !isCurrent;
    return isCurrent;
  }

  /**
   * Marks all records as done, unless `isCurrent` has told the application to skip the rest.
   * @internal
   */
  complete(): void {
    if (!this.#wasInterrupted) this.#delivery.done = this.#records.length;
  }

  /**
   * True once the group wants the partition back, or has given it to another member.
   * @internal
   */
  get isRevoked(): boolean {
    const { isSuspended, lifetime } = this.#delivery.partition;
    return isSuspended || lifetime.isOver;
  }

  /**
   * The consumer's ownership of the partition. It ends when the consumer that read this batch loses the partition.
   * @internal
   */
  get lifetime(): Lifetime {
    return this.#delivery.partition.lifetime;
  }

  /**
   * The offset at which reading continues. It lies after the batch's records, and after any transaction markers and
   * aborted records that follow them.
   * @internal
   */
  get nextOffset(): number {
    return this.#delivery.nextOffset;
  }

  /**
   * The leader epoch that belongs to `nextOffset`, and the ID of the topic that was read.
   * @internal
   */
  get log(): { readonly leaderEpoch: number; readonly topicId: string | undefined } {
    return { leaderEpoch: this.#delivery.nextEpoch, topicId: this.#delivery.partition.topicId };
  }

  /**
   * Call this when the loop leaves the batch.
   * @internal
   */
  end(): void {
    this.#hasEnded = true;
  }

  /**
   * The consumer's group metadata at the time when the batch was read. Pass it to the transaction that commits `next`.
   *
   * @throws StateError if the consumer has no `groupId`.
   */
  get group(): GroupMetadata {
    if (this.#group === undefined) throw new StateError('the consumer has no groupId');
    return this.#group;
  }

  /** The offset to commit once the batch is processed, which is its last offset plus one. */
  get next(): OffsetToCommit {
    return this.#records.at(-1)!.next;
  }

  /** The name of the topic that all records of the batch come from. */
  get topic(): string {
    return this.#records[0]!.topic;
  }

  /** The number of the partition that all records of the batch come from. */
  get partition(): number {
    return this.#records[0]!.partition;
  }

  /** The offset of the first record. */
  get firstOffset(): number {
    return this.#records[0]!.offset;
  }

  /** The offset of the last record. Offsets may have gaps, so use `length` to count the records. */
  get lastOffset(): number {
    return this.#records.at(-1)!.offset;
  }

  /** The number of records. */
  get length(): number {
    return this.#records.length;
  }

  /** Iterates over the records in the order of their offsets. */
  [Symbol.iterator](): Iterator<ConsumerRecord<Key, Value>> {
    return this.#records[Symbol.iterator]();
  }
}
