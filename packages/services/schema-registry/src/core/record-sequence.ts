/**
 * Assigns sequence numbers to the records of one leader, as an idempotent producer does. The broker accepts each number
 * only once.
 *
 * After a failed append, the broker may have the records or may still receive them. The leader then sends NOOP records
 * with the same numbers. The broker keeps whichever batch arrives first and drops the other as a duplicate, which
 * settles the outcome.
 */
import type { ProducerState } from '@skarab/records';
import type { RegistryRecord } from './registry-record.ts';
import type { WriterEpoch } from './writer-epoch.ts';

const MAX_SEQUENCE = 0x7fffffff;

export class RecordSequence {
  readonly writer: WriterEpoch;
  #next = 0;
  /**
   * How many sequence numbers, starting at `#next`, belong to an append with an unknown outcome. The count starts at 1,
   * so the leader first appends a NOOP record. That record makes the new epoch known to the broker.
   */
  #unconfirmedCount = 1;

  constructor(writer: WriterEpoch) {
    this.writer = writer;
  }

  /**
   * The NOOP records to append before any other record. The list is empty if the outcome of every earlier append is
   * known.
   */
  get pendingNoops(): RegistryRecord[] {
    return Array.from({ length: this.#unconfirmedCount }, () => ({ keytype: 'NOOP' }));
  }

  /**
   * Returns the producer state for a batch of the next `count` records. Call `written` once the broker has acknowledged
   * the batch.
   */
  begin(count: number): ProducerState {
    this.#unconfirmedCount = count;
    return { producerId: this.writer.producerId, producerEpoch: this.writer.epoch, baseSequence: this.#next };
  }

  written(): void {
    this.#next = (this.#next + this.#unconfirmedCount) % (MAX_SEQUENCE + 1);
    this.#unconfirmedCount = 0;
  }
}
