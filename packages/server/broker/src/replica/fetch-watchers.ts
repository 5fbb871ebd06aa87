/**
 * The delayed fetches that wait for more data of one partition. Followers wait for written records, and consumers wait
 * for replicated records.
 *
 * This class counts the bytes that are written but not yet replicated, so that it can tell each fetch how many more
 * bytes have become readable.
 */

/** A delayed fetch of a consumer or follower, or an idle partition of its session. */
export interface FetchWatcher {
  /** False if no fetch waits at the moment. */
  readonly isWaiting?: boolean;
  /** Called when a read may have another result, although there are no new records. It must not read yet. */
  onChanged?(): void;
  /**
   * Called when `bytes` more bytes can be read from this partition. `bytes` is 0 after a change other than an append,
   * and Infinity if the number of bytes is unknown.
   */
  onReadable(bytes: number): void;
  /** Called when the partition can no longer be read, or its leader changed: the fetch must complete now. */
  onInvalidated(): void;
}

/** An append that is not replicated yet. */
interface UnreplicatedWrite {
  readonly endOffset: number;
  readonly bytes: number;
}

/**
 * The maximum number of unreplicated writes that are tracked separately. Further writes are merged into the last entry.
 */
const MAX_WRITES = 1024;

export class FetchWatchers {
  readonly #ofWritten = new Set<FetchWatcher>();
  readonly #ofReplicated = new Set<FetchWatcher>();
  readonly #unreplicated: UnreplicatedWrite[] = [];

  get hasUnreplicated(): boolean {
    return this.#unreplicated.length > 0;
  }

  get consumerCount(): number {
    return [...this.#ofReplicated].filter(({ isWaiting }) => isWaiting !== false).length;
  }

  add(watcher: FetchWatcher, isFollower: boolean): void {
    (isFollower ? this.#ofWritten : this.#ofReplicated).add(watcher);
  }

  remove(watcher: FetchWatcher): void {
    this.#ofWritten.delete(watcher);
    this.#ofReplicated.delete(watcher);
  }

  /**
   * Called after `bytes` bytes were appended to a partition that has no followers. Such an append counts as replicated
   * as soon as it is written.
   */
  onWrittenAndReplicated(bytes: number): void {
    notify(this.#ofWritten, bytes);
    notify(this.#ofReplicated, bytes);
  }

  /** Called after an append of `bytes` that is not replicated yet; the log now ends at `endOffset`. */
  onWritten(endOffset: number, bytes: number): void {
    const last = this.#unreplicated.length >= MAX_WRITES ? this.#unreplicated.pop() : undefined;
    this.#unreplicated.push({ endOffset, bytes: bytes + (last?.bytes ?? 0) });
    notify(this.#ofWritten, bytes);
  }

  /**
   * Called when the leader's high watermark has advanced.
   * Code path: fetch, step 8 — wakes parked requests that can now read enough; they start again at step 5.
   */
  onReplicated(highWatermark: number): void {
    let bytes = 0;
    while (this.#unreplicated[0] !== undefined && this.#unreplicated[0].endOffset <= highWatermark)
      bytes += this.#unreplicated.shift()!.bytes;
    // Report at least one byte, because the high watermark may have advanced into the middle of a write.
    notify(this.#ofReplicated, Math.max(1, bytes));
  }

  /**
   * Called when this replica is a follower and its high watermark has advanced. The number of newly readable bytes is
   * unknown, because only leaders count them.
   */
  onFollowerHighWatermark(): void {
    notify(this.#ofReplicated, Number.POSITIVE_INFINITY);
  }

  /** Makes the fetch sessions in which the partition is idle read it again. */
  onChanged(): void {
    for (const watcher of this.#ofWritten) watcher.onChanged?.();
    for (const watcher of this.#ofReplicated) watcher.onChanged?.();
  }

  /** Makes all watchers check the partition again. */
  recheck(): void {
    notify(this.#ofWritten, 0);
    notify(this.#ofReplicated, 0);
  }

  /**
   * Makes all watchers complete their fetches now, because the partition can no longer be read or its leader has
   * changed.
   */
  invalidate(): void {
    this.#unreplicated.length = 0;
    for (const watcher of [...this.#ofWritten, ...this.#ofReplicated]) watcher.onInvalidated();
  }
}

function notify(watchers: ReadonlySet<FetchWatcher>, bytes: number): void {
  // Iterate over a copy of the set, because a watcher may remove itself in the callback.
  if (watchers.size > 0) for (const watcher of [...watchers]) watcher.onReadable(bytes);
}
