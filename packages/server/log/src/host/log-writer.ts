/**
 * Writes the batches staged in one event-loop turn with one gathered write per log, then makes them visible.
 *
 * For example, if logs A, B and A again get an append in one turn, the writer writes A once, then writes B, and then
 * publishes both.
 *
 * Special cases:
 * - Large amounts of data are written as soon as the current caller returns. The data is then still in the CPU cache,
 *   and the next request has not yet taken another buffer.
 * - While the disk is too slow for synchronous writes, large amounts are left to the `BackgroundWriter`.
 * - While the storage has not applied a log's roll yet, the log's batches wait in the `BackgroundWriter` too.
 * - With several log directories, the storage itself writes in the background. Batches become visible when the storage
 *   has written them.
 * - If a write fails, its log directory goes offline. The other logs in that directory are skipped, and the logs in
 *   other directories are still written.
 */

import { realTimers, StorageError } from '@skarab/base';
import type { LogEnvironment } from '../core/log-environment.ts';
import type { PartitionLog } from '../core/partition-log.ts';
import { completeAppend, mustSyncFirst, writeStaged } from '../core/writing.ts';
import { BackgroundWriter } from './background-writer.ts';
import type { LogListener } from './log-listener.ts';

interface LogWriterOwner extends Pick<LogEnvironment, 'clock' | 'storage' | 'isOnline' | 'onStorageError'> {
  readonly listener: LogListener;
  readonly appended: Set<PartitionLog>;
  flush(log: PartitionLog, onFlushed: (error: StorageError | null) => void): void;
}

/** Once this many bytes are staged in total, they are written without waiting for the end of the event-loop turn. */
const EARLY_WRITE_BYTES = 256 * 1024;

export class LogWriter {
  readonly #owner: LogWriterOwner;
  readonly #background: BackgroundWriter;
  /** Maps each log with staged batches to its number of staged bytes at the last call of `add`. */
  #staged = new Map<PartitionLog, number>();
  #stagedBytes = 0;
  #isScheduled = false;

  constructor(owner: LogWriterOwner) {
    this.#owner = owner;
    this.#background = new BackgroundWriter({
      storage: owner.storage,
      isOnline: (logDir) => owner.isOnline(logDir),
      onStorageError: (logDir, error) => owner.onStorageError(logDir, error),
      onWritten: (log) => this.publish(log),
      onLeft: (log) => this.add(log),
    });
  }

  /** The staged bytes of all logs. */
  get pendingBytes(): number {
    return this.#stagedBytes + this.#background.waitingBytes;
  }

  /**
   * Schedules the write of a log's staged batches. The write normally runs at the end of this event loop iteration. If
   * many bytes are staged, it runs as soon as the caller returns.
   */
  add(log: PartitionLog): void {
    const { sizeInBytes } = log.state.staged;
    this.#stagedBytes += sizeInBytes - (this.#staged.get(log) ?? 0);
    this.#staged.set(log, sizeInBytes);
    if (this.#stagedBytes >= EARLY_WRITE_BYTES) {
      realTimers.queueMicrotask(() => this.flushStaged());
      return;
    }
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#owner.clock.soon(() => {
      this.#isScheduled = false;
      this.flushStaged();
    });
  }

  /**
   * Writes and publishes all staged batches now. If writing a log would block the event loop for long, that log is
   * written in the background instead.
   * Code path: produce, step 8 — runs once at the end of the event-loop turn, for every log with staged batches.
   */
  flushStaged(): void {
    if (this.#staged.size === 0) return;
    const logs = new Set(this.#staged.keys());
    this.#staged = new Map();
    this.#stagedBytes = 0;
    for (const log of logs) {
      if (this.#background.accept(log) || !this.#write(log)) logs.delete(log);
    }
    for (const log of logs) this.publish(log);
  }

  /** Writes and publishes all staged batches of a log before it returns. */
  writeNow(log: PartitionLog): void {
    if (this.#write(log)) this.publish(log);
  }

  /**
   * Makes written records visible as soon as they would survive a crash of the process. If the log's configuration
   * requires a sync, waits for the sync instead.
   */
  publish(log: PartitionLog): void {
    const { state } = log;
    if (state.isClosed) return;
    this.#owner.appended.add(log);
    if (mustSyncFirst(state)) {
      // The flusher publishes the synced records.
      this.#owner.flush(log, () => {});
      return;
    }
    const written = state.waitsForStorage ? this.#owner.storage.whenWritten?.(log.directory) : undefined;
    if (written !== undefined) void this.#publishAfter(written, log);
    else if (completeAppend(state, state.writtenEnd())) this.#owner.listener.onAppended(log);
  }

  async #publishAfter(written: Promise<void>, log: PartitionLog): Promise<void> {
    const { state } = log;
    const end = state.writtenEnd();
    const { truncationCount } = state;
    try {
      await written;
    } catch (error) {
      this.#owner.onStorageError(log.logDir, error as StorageError);
      return;
    }
    if (state.isClosed || state.truncationCount !== truncationCount) return;
    if (completeAppend(state, end)) this.#owner.listener.onAppended(log);
  }

  #write(log: PartitionLog): boolean {
    if (log.state.isClosed || !this.#owner.isOnline(log.logDir)) return false;
    try {
      writeStaged(log.state);
      return true;
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      this.#owner.onStorageError(log.logDir, error);
      return false;
    }
  }
}
