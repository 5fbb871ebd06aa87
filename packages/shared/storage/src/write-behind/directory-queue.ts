/**
 * The queue of one directory's changes. It hands them to the directory's writer in lists, one list at a time.
 *
 * Each list has at most one rename, at its end. So while a list is being applied, a reader has to try at most two paths
 * for a file. After a change has failed, no further change is applied, and every call throws that change's error.
 */
import { type Clock, ConcurrencyLimit, StorageError } from '@skarab/base';
import type { WriteBacklog } from '../ports.ts';
import { type Change, type ChangeWriter, MAX_LIST_BYTES } from './change.ts';
import { type LookUp, type Numbered, PendingChanges } from './pending-changes.ts';

/** How many threads of Node's pool a directory may occupy with syncs, reads and removals. */
export const POOL_THREADS_PER_DIRECTORY = 4;
/**
 * The size that each change is charged in addition to its bytes, so that a limit on bytes also limits the number of
 * changes.
 */
const CHANGE_OVERHEAD_BYTES = 1024;

interface Queued extends Numbered {
  /** Callbacks that run once this change is applied, and before any later change in its top-level entry is. */
  readonly actions: (() => void)[];
}

export class DirectoryQueue {
  readonly root: string;
  /** Limits the directory's calls in the thread pool. */
  readonly pool = new ConcurrencyLimit(POOL_THREADS_PER_DIRECTORY);
  readonly #writer: ChangeWriter;
  readonly #clock: Clock;
  readonly #pending: PendingChanges;
  /** The changes that are not applied, oldest first. */
  readonly #queued: Queued[] = [];
  readonly #waiters: (PromiseWithResolvers<void> & { readonly number: number })[] = [];
  #lastNumber = 0;
  #startedNumber = 0;
  #bytes = 0;
  /** The time when the writer received its current list of changes, or when the next list was scheduled. */
  #busySinceMs = 0;
  #failure: StorageError | undefined;

  constructor(root: string, writer: ChangeWriter, clock: Clock) {
    this.root = root;
    this.#writer = writer;
    this.#clock = clock;
    this.#pending = new PendingChanges(root);
  }

  /** The number of the last change that is applied. */
  get appliedNumber(): number {
    return this.#lastNumber - this.#queued.length;
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  get backlog(): WriteBacklog {
    const waitedMs = this.#queued.length === 0 ? 0 : this.#clock.monotonicMs() - this.#busySinceMs;
    return { bytes: this.#bytes, waitedMs };
  }

  /**
   * Queues a change. The caller must not modify the change's bytes afterwards.
   *
   * @throws StorageError if an earlier change has failed.
   */
  add<C extends Change>(change: C): Numbered<C> {
    if (this.#failure !== undefined) throw this.#failure;
    const queued = { number: ++this.#lastNumber, change, actions: [] };
    this.#pending.add(queued);
    this.#bytes += costOf(change);
    if (this.#queued.push(queued) === 1) {
      this.#busySinceMs = this.#clock.monotonicMs();
      // Start in a microtask, so that all changes of the current caller, such as the writes of all logs, go into one
      // list.
      void Promise.resolve().then(() => this.#run());
    }
    return queued;
  }

  /** @throws StorageError if an earlier change has failed. */
  lookUp(path: string): LookUp {
    if (this.#failure !== undefined) throw this.#failure;
    return this.#pending.lookUp(path, this.#startedNumber);
  }

  /** True if a pending change may affect a path, because both lie in the same top-level entry. */
  isPendingAt(path: string): boolean {
    return this.#queued.length > 0 && (path === this.root || this.#pending.lastNumberAt(path) !== undefined);
  }

  /**
   * Calls `action` at the moment when the top-level entry of `path` has all changes queued so far, and none of the
   * changes queued later. At least one change must be pending there.
   */
  atThisPoint(path: string, action: () => void): void {
    this.#queued[this.#pending.lastNumberAt(path)! - this.appliedNumber - 1]!.actions.push(action);
  }

  /** See `Storage.whenWritten`. */
  whenWritten(): Promise<void> | undefined {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    if (this.#queued.length === 0) return undefined;
    const number = this.#lastNumber;
    if (this.#waiters.at(-1)?.number !== number) this.#waiters.push({ ...Promise.withResolvers<void>(), number });
    return this.#waiters.at(-1)!.promise;
  }

  /** Applies the pending changes, if that is possible, and closes the writer. */
  async close(): Promise<void> {
    await this.whenWritten()?.catch(() => {});
    await this.#writer.close();
  }

  async #run(): Promise<void> {
    try {
      for (let hasMore = true; hasMore; ) {
        const list = this.#nextList();
        this.#startedNumber = list.at(-1)!.number;
        this.#busySinceMs = this.#clock.monotonicMs();
        await this.#writer.apply(list.map(({ change }) => change));
        for (const { actions } of list) for (const action of actions) action();
        this.#onApplied(list);
        hasMore = this.#queued.length > 0;
      }
    } catch (error) {
      this.#fail(error);
    }
  }

  #nextList(): Queued[] {
    const list: Queued[] = [];
    let bytes = 0;
    for (const queued of this.#queued) {
      bytes += costOf(queued.change);
      if (bytes > MAX_LIST_BYTES && list.length > 0) break;
      list.push(queued);
      if (queued.change.kind === 'rename' || queued.actions.length > 0) break;
    }
    return list;
  }

  #onApplied(list: readonly Queued[]): void {
    this.#queued.splice(0, list.length);
    this.#pending.remove(list);
    for (const { change } of list) this.#bytes -= costOf(change);
    const waiting = this.#waiters.findIndex(({ number }) => number > this.appliedNumber);
    for (const { resolve } of this.#waiters.splice(0, waiting < 0 ? this.#waiters.length : waiting)) resolve();
  }

  #fail(error: unknown): void {
    this.#failure =
      error instanceof StorageError
        ? error
        : new StorageError(this.root, 'UNKNOWN', `The writer of ${this.root} has failed: ${error}`, error);
    for (const { reject } of this.#waiters.splice(0)) reject(this.#failure);
  }
}

function costOf(change: Change): number {
  return CHANGE_OVERHEAD_BYTES + ('bytes' in change ? change.bytes.length : 0);
}
