/**
 * Writes large amounts of staged batches in the thread pool while the disk is too slow for synchronous writes.
 *
 * Once this writer has accepted a log, it writes all further batches of that log. It hands the log back when the disk
 * is fast again, or when few bytes are left to write.
 *
 * It also keeps the batches of a log whose roll the storage has not applied yet. Written at once, they would be queued
 * behind the roll, and under steady load the storage would never catch up with that log.
 */

import { ConcurrencyLimit, memoryShare, StorageError } from '@skarab/base';
import { beginWrite, endWrite } from '../core/background-write.ts';
import type { LogEnvironment } from '../core/log-environment.ts';
import type { BackgroundWrite, LogState } from '../core/log-state.ts';
import type { PartitionLog } from '../core/partition-log.ts';

/**
 * How many threads of the pool may wait for the disk at a time. The other threads stay free for syncs, reads and name
 * resolution.
 */
const MAX_WRITES = 2;
/**
 * Once this many logs are queued, another log is accepted only if it has at least `CROWD_MIN_BYTES` staged. A long
 * queue drains slowly, because only `MAX_WRITES` writes finish per event-loop turn.
 */
const CROWD_LOGS = 16;
const CROWD_MIN_BYTES = 32 * 1024;
/**
 * The maximum number of staged bytes that may wait for this writer. Above it, the caller must write synchronously,
 * which slows clients down.
 */
const MAX_WAITING_BYTES = 64 * 1024 * 1024;

interface BackgroundWriterOwner extends Pick<LogEnvironment, 'storage' | 'isOnline' | 'onStorageError'> {
  /** Called after each write or roll, even if the batches were written synchronously in the meantime. */
  onWritten(log: PartitionLog): void;
  /** Called when this writer hands back a log that still has staged batches. The owner must write those batches. */
  onLeft(log: PartitionLog): void;
}

export class BackgroundWriter {
  readonly #owner: BackgroundWriterOwner;
  readonly #limit = new ConcurrencyLimit(MAX_WRITES);
  /** Maps each log that this writer handles to its number of staged bytes at the last check. */
  readonly #logs = new Map<PartitionLog, number>();
  readonly #maxWaitingBytes = memoryShare(1 / 16, MAX_WAITING_BYTES);
  #waitingBytes = 0;

  constructor(owner: BackgroundWriterOwner) {
    this.#owner = owner;
  }

  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  /** Returns whether the staged batches of a log will be written here. Otherwise the caller must write them. */
  accept(log: PartitionLog): boolean {
    const isKnown = this.#logs.has(log);
    const { sizeInBytes } = log.state.staged;
    if (!isKnown && !this.#isNeededBy(log)) return false;
    const othersBytes = this.#waitingBytes - (this.#logs.get(log) ?? 0);
    if (othersBytes + sizeInBytes > this.#maxWaitingBytes) {
      if (isKnown) this.#count(log, 0);
      return false;
    }
    this.#count(log, sizeInBytes);
    if (!isKnown) void this.#run(log);
    return true;
  }

  #isNeededBy({ state }: PartitionLog): boolean {
    if (!state.allowsBackgroundWrites) return false;
    return (
      state.staged.sizeInBytes >= this.#minBytes || this.#owner.storage.whenCaughtUp?.(state.directory) !== undefined
    );
  }

  /** A log is written in the background only if it has at least this many bytes staged. */
  get #minBytes(): number {
    const { blockingWriteBytes } = this.#owner.storage;
    return this.#logs.size < CROWD_LOGS ? blockingWriteBytes : Math.max(blockingWriteBytes, CROWD_MIN_BYTES);
  }

  async #run(log: PartitionLog): Promise<void> {
    const { storage, onLeft } = this.#owner;
    const { staged } = log.state;
    try {
      while (this.#isWritable(log)) {
        const caughtUp = storage.whenCaughtUp?.(log.directory);
        if (caughtUp !== undefined) await this.#awaitRoll(log, caughtUp);
        if (staged.isEmpty || staged.sizeInBytes < storage.blockingWriteBytes) break;
        await this.#limit.run(() => this.#write(log));
        this.#count(log, staged.sizeInBytes);
      }
    } finally {
      this.#count(log, 0);
      this.#logs.delete(log);
    }
    if (this.#isWritable(log) && !staged.isEmpty) onLeft(log);
  }

  #isWritable({ state, logDir }: PartitionLog): boolean {
    return !state.isClosed && this.#owner.isOnline(logDir);
  }

  async #awaitRoll(log: PartitionLog, caughtUp: Promise<void>): Promise<void> {
    try {
      await caughtUp;
    } catch (error) {
      this.#owner.onStorageError(log.logDir, error as StorageError);
    }
    if (!this.#isWritable(log)) return;
    // The roll has written the last batches of the previous segment.
    this.#owner.onWritten(log);
    await log.state.segments.active.log.openAhead?.();
  }

  async #write(log: PartitionLog): Promise<void> {
    if (!this.#isWritable(log)) return;
    const { state, logDir } = log;
    const write = beginWrite(state);
    try {
      // `write` is null if the batches were written synchronously while this log was queued.
      if (write !== null) await completeWrite(state, write);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      if (!state.isClosed) this.#owner.onStorageError(logDir, error);
      return;
    }
    this.#owner.onWritten(log);
  }

  #count(log: PartitionLog, bytes: number): void {
    this.#waitingBytes += bytes - (this.#logs.get(log) ?? 0);
    this.#logs.set(log, bytes);
  }
}

/** @throws StorageError if the batches or an index cannot be written. */
async function completeWrite(state: LogState, write: BackgroundWrite): Promise<void> {
  let hasSucceeded = false;
  try {
    await write.file.writeAsync(write.chunks, write.position);
    hasSucceeded = true;
  } finally {
    endWrite(state, write, hasSucceeded);
  }
}
