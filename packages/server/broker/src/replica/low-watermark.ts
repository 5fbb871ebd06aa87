/**
 * The low watermark of a partition, and the DeleteRecords requests that wait for it to advance. The low watermark is
 * the lowest log start offset of the replicas on unfenced brokers.
 *
 * This class does not use `OffsetWaiters`, which requires waiters to be added in ascending offset order.
 */
import type { PartitionLog } from '@skarab/log';
import { ErrorCode } from '@skarab/protocol';
import type { Leadership } from './leadership.ts';
import type { OffsetWaiter } from './offset-waiters.ts';
import type { ReplicationEnvironment } from './replication-environment.ts';

interface Replica {
  readonly log: PartitionLog;
  readonly leadership: Leadership | undefined;
}

export class LowWatermark {
  readonly #replica: Replica;
  readonly #environment: ReplicationEnvironment;
  readonly #waiting = new Set<{ readonly offset: number; readonly waiter: OffsetWaiter }>();

  constructor(replica: Replica, environment: ReplicationEnvironment) {
    this.#replica = replica;
    this.#environment = environment;
  }

  get offset(): number {
    let lowest = this.#replica.log.logStartOffset;
    for (const { brokerId, logStartOffset } of this.#replica.leadership?.followers ?? [])
      if (this.#environment.aliveBrokerEpoch(brokerId) !== undefined) lowest = Math.min(lowest, logStartOffset);
    return lowest;
  }

  /** Calls `waiter` once the low watermark is at least `offset`. Returns a function that cancels the wait. */
  whenReached(offset: number, waiter: OffsetWaiter): () => void {
    const entry = { offset, waiter };
    if (this.offset >= offset) waiter(ErrorCode.NONE);
    else this.#waiting.add(entry);
    return () => this.#waiting.delete(entry);
  }

  /** Call this when a follower has reported its log start offset. */
  onFollowerFetch(): void {
    if (this.#waiting.size > 0) this.#notify(this.offset, ErrorCode.NONE);
  }

  /** Calls all waiters with an error. */
  fail(errorCode: ErrorCode): void {
    this.#notify(Number.POSITIVE_INFINITY, errorCode);
  }

  #notify(reachedOffset: number, errorCode: ErrorCode): void {
    for (const entry of [...this.#waiting]) {
      if (entry.offset > reachedOffset) continue;
      this.#waiting.delete(entry);
      entry.waiter(errorCode);
    }
  }
}
