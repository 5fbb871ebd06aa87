/**
 * Makes logs durable, with at most one flush per log at a time. Requests that arrive during a flush share the next
 * flush.
 *
 * A flush has these steps:
 * 1. Write everything that is only in memory.
 * 2. Wait until the leader epoch checkpoint is written and the files and the directory are synced.
 * 3. Advance the recovery point, and make the synced records visible.
 * 4. Call the callbacks.
 */

import { ConcurrencyLimits, StorageError } from '@skarab/base';
import { deferring, type StorageFile } from '@skarab/storage';
import type { LogEnvironment } from '../core/log-environment.ts';
import type { PartitionLog } from '../core/partition-log.ts';
import { completeAppend, completeFlush, type FlushPlan, planFlush } from '../core/writing.ts';
import type { EpochCheckpoints } from './epoch-checkpoints.ts';

/**
 * The maximum number of concurrent syncs in one log directory. Each sync holds a file descriptor, and the thread pool
 * runs only a few syncs at a time anyway.
 */
const MAX_SYNCS = 16;

type OnFlushed = (error: StorageError | null) => void;

interface LogFlusherOwner extends Pick<LogEnvironment, 'storage' | 'isOnline' | 'onStorageError'> {
  /** Called after a flush. `hasMoved` is true if the visible end of the log has advanced. */
  onSynced(log: PartitionLog, hasMoved: boolean): void;
}

export class LogFlusher {
  readonly #owner: LogFlusherOwner;
  readonly #epochs: EpochCheckpoints;
  readonly #limits = new ConcurrencyLimits(MAX_SYNCS);
  /** For each log that is being flushed, the callbacks that wait for its next flush. Other logs have no entry. */
  readonly #waiting = new Map<PartitionLog, OnFlushed[]>();

  constructor(owner: LogFlusherOwner, epochs: EpochCheckpoints) {
    this.#owner = owner;
    this.#epochs = epochs;
  }

  /**
   * Makes everything appended to a log so far durable, and then calls `onFlushed`. The callback is never called
   * synchronously.
   */
  flush(log: PartitionLog, onFlushed: OnFlushed): void {
    const waiting = this.#waiting.get(log);
    if (waiting !== undefined) {
      waiting.push(onFlushed);
      return;
    }
    this.#waiting.set(log, []);
    void this.#run(log, [onFlushed]);
  }

  async #run(log: PartitionLog, first: OnFlushed[]): Promise<void> {
    let callbacks = first;
    while (callbacks.length > 0) {
      const error = await this.#flushOnce(log);
      const completed = callbacks;
      callbacks = this.#waiting.get(log)!;
      if (callbacks.length === 0) this.#waiting.delete(log);
      else this.#waiting.set(log, []);
      for (const callback of completed) callback(error);
    }
  }

  async #flushOnce(log: PartitionLog): Promise<StorageError | null> {
    const { state } = log;

    try {
      this.#checkOnline(log);
      const plan = state.isClosed ? null : this.#plan(log);
      await this.#epochs.settled(log);
      if (plan !== null) await this.#sync(log, plan);

      // Fail if the log directory went offline meanwhile. After another sync in the directory has failed, data that
      // this flush covers may be lost as well.
      this.#checkOnline(log);
      if (plan === null) return null;

      const { offset } = state.logEnd;
      completeFlush(state, plan);
      if (!state.isClosed && plan.truncationCount === state.truncationCount) completeAppend(state, plan.end);
      this.#owner.onSynced(log, state.logEnd.offset > offset);
      return null;
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      // Errors of a closed log do not fail the directory, because a deleted log's files may disappear during a flush.
      if (!state.isClosed) this.#owner.onStorageError(log.logDir, error);
      return error;
    }
  }

  /** After a roll, the plan's writes are deferred like those of the roll itself. They may be large. */
  #plan({ state, directory }: PartitionLog): FlushPlan | null {
    const plan = (): FlushPlan | null => planFlush(state);
    return state.isDirectoryDirty ? deferring(this.#owner.storage, directory, plan) : plan();
  }

  #checkOnline({ logDir, state }: PartitionLog): void {
    if (state.isClosed || this.#owner.isOnline(logDir)) return;
    throw new StorageError(logDir, 'OFFLINE', `Log directory ${logDir} is offline`);
  }

  async #sync(log: PartitionLog, { files, smallFiles, directory }: FlushPlan): Promise<void> {
    const limit = this.#limits.of(log.logDir);
    const sync = (file: StorageFile, isSmall: boolean): Promise<void> =>
      file.sync().finally(() => {
        // If the log was closed while this sync was queued, the sync has reopened the file. Close it again.
        if (isSmall || log.state.isClosed) file.close();
      });
    await Promise.all([
      ...files.map((file) => limit.run(() => sync(file, false))),
      ...smallFiles.map((file) => limit.run(() => sync(file, true))),
    ]);
    if (directory === null) return;
    await limit.run(() => this.#owner.storage.syncDirectory(directory));
    // Sync again if a move has renamed the partition directory meanwhile, because the first sync may have missed it.
    if (directory !== log.directory) await limit.run(() => this.#owner.storage.syncDirectory(log.directory));
  }
}
