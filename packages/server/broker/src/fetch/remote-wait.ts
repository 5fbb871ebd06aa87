/** Lets a parked fetch wait until the first of its reads from remote storage has ended. Source: kafka.server.DelayedRemoteFetch. */
import type { PendingRead } from '@skarab/tiered';
import type { PartitionReadResult } from '../replica/partition-read.ts';

export class RemoteWait {
  readonly #reads: readonly PendingRead[];
  readonly #onReady: () => void;

  /** Calls `onReady` when one of the pending reads in `results` has ended. Returns undefined if there is none. */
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
