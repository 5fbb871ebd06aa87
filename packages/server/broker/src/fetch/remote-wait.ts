/**
 * Lets a parked fetch wait until any one of its reads from remote storage has ended.
 * Source: kafka.server.DelayedRemoteFetch.
 */
import type { PendingRead } from '@skarab/tiered';
import type { PartitionReadResult } from '../replica/partition-read.ts';

export class RemoteWait {
  readonly #reads: readonly PendingRead[];
  readonly #onReady: () => void;

  /**
   * Starts waiting for the pending remote reads in `results`, and calls `onReady` when one of them ends. Returns
   * undefined if no read is pending.
   */
  static of(results: readonly Pick<PartitionReadResult, 'remote'>[], onReady: () => void): RemoteWait | undefined {
    const reads = results.map(({ remote }) => remote).filter((remote) => typeof remote === 'object');
    return reads.length === 0 ? undefined : new RemoteWait(reads, onReady);
  }

  private constructor(reads: readonly PendingRead[], onReady: () => void) {
    this.#reads = reads;
    this.#onReady = onReady;
    for (const { watchers } of reads) watchers.add(onReady);
  }

  cancel(): void {
    for (const { watchers } of this.#reads) watchers.delete(this.#onReady);
  }
}
