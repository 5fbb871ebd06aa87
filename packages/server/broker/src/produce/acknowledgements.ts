/**
 * Waits until the batches of one produce request are written (acks=1) or replicated (acks=all), and completes their
 * results.
 */
import { ErrorCode, type PartitionProduceResponse } from '@skarab/protocol';
import type { Partition } from '../replica/partition.ts';
import type { AppendedBatch } from '../replica/partition-append.ts';
import type { ParkedOperation, Purgatory } from '../replica/purgatory.ts';

/** A batch that has been appended to a partition, but not acknowledged yet. */
interface Wait {
  readonly result: PartitionProduceResponse;
  isPending: boolean;
  /** Cancels the wait by removing its callback from the partition. */
  cancel: (() => void) | undefined;
}

export class Acknowledgements {
  readonly #acks: number;
  readonly #waits: Wait[] = [];
  #pending = 0;
  #parked: ParkedOperation | undefined;
  #onComplete: (() => void) | undefined;

  constructor(acks: number) {
    this.#acks = acks;
  }

  get isComplete(): boolean {
    return this.#pending === 0;
  }

  /** Fills in `result` once the partition has acknowledged the batch. */
  add(partition: Partition, appended: AppendedBatch, result: PartitionProduceResponse): void {
    const wait: Wait = { result, isPending: true, cancel: undefined };
    this.#waits.push(wait);
    this.#pending++;
    wait.cancel = partition.whenAcknowledged(this.#acks, appended.nextOffset, (errorCode) => {
      if (wait.isPending && errorCode === ErrorCode.NONE) {
        result.baseOffset = BigInt(appended.baseOffset);
        result.logAppendTimeMs = BigInt(appended.logAppendTimeMs);
      }
      this.#settle(wait, errorCode);
    });
  }

  /**
   * Calls `onComplete` once all batches have a result. Call this method after the last `add`, unless `isComplete` is
   * already true. With acks=all, batches that are not replicated after `timeoutMs` fail.
   */
  whenComplete(purgatory: Purgatory, timeoutMs: number, onComplete: () => void): void {
    this.#onComplete = onComplete;
    if (this.#acks === -1) this.#parked = purgatory.park(timeoutMs, () => this.#onTimeout());
  }

  #onTimeout(): void {
    for (const wait of this.#waits) {
      if (wait.isPending) wait.cancel?.();
      this.#settle(wait, ErrorCode.REQUEST_TIMED_OUT);
    }
  }

  #settle(wait: Wait, errorCode: ErrorCode): void {
    if (!wait.isPending) return;
    wait.isPending = false;
    wait.result.errorCode = errorCode;
    if (--this.#pending > 0) return;
    this.#parked?.complete();
    this.#onComplete?.();
  }
}
