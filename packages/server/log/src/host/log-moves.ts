/**
 * Moves logs to other log directories (KIP-113). A move copies the log, and then replaces it with the copy. This class
 * also resolves moves that a crash has interrupted.
 *
 * 1. `begin` creates an empty copy.
 * 2. `copy` is called repeatedly, until the copy has caught up.
 * 3. `settle` flushes the copy. Copying continues afterwards.
 * 4. `catchUp` pauses the log and copies the rest.
 * 5. `maybeReplace` makes the copy the partition's log, and deletes the old log.
 *
 * `delete` cancels a move.
 *
 * `core/future-log.ts` keeps the copy consistent with its log. Source: kafka.log.LogManager
 * (replaceCurrentWithFutureLog, abandonFutureLog).
 */
import { StateError, StorageError, type TopicPartition, type Uuid } from '@skarab/base';
import { logDirectoryName } from '../core/file-names.ts';
import {
  alignFuture,
  areOfSameTopic,
  checkSameTopic,
  includes,
  isAhead,
  isComplete,
  keepBounds,
  promisedDurable,
  takeOver,
} from '../core/future-log.ts';
import type { PartitionLog } from '../core/partition-log.ts';
import type { LogCleaner } from './cleaner/log-cleaner.ts';
import { copyNext, copyRemaining, type LogCopy } from './copy-log.ts';
import type { LogDirectories } from './log-directories.ts';
import type { LogHost } from './log-host.ts';
import type { LogManagerOptions } from './log-manager-options.ts';
import type { LogTable } from './log-table.ts';
import type { PartitionDirectories } from './partition-directories.ts';

/**
 * The maximum number of bytes that a copy may still lack when `maybeReplace` is called. These bytes are copied
 * synchronously.
 */
const MAX_REMAINING_BYTES = 1 << 20;
/** How many bytes `catchUp` copies before it waits for the disk. The current log is paused meanwhile. */
const CATCH_UP_BYTES = 8 << 20;

interface LogMovesDependencies {
  readonly host: LogHost;
  readonly directories: LogDirectories;
  readonly partitionDirectories: PartitionDirectories;
  /** The current logs of the partitions. `future` holds their future logs. */
  readonly current: LogTable;
  readonly future: LogTable;
  /** Returns null if compaction is disabled. */
  readonly cleaner: () => LogCleaner | null;
}

type IsAssigned = NonNullable<LogManagerOptions['isAssigned']>;

export class LogMoves {
  readonly #deps: LogMovesDependencies;

  constructor(deps: LogMovesDependencies) {
    this.#deps = deps;
  }

  /**
   * Starts a copy in another log directory. Compaction of the log is paused until the copy replaces the log or is
   * deleted.
   *
   * @throws StateError
   * @throws StorageError if a file operation fails.
   * @throws StorageError if any log directory is offline, because that directory may contain another copy.
   */
  begin(topicPartition: TopicPartition, directory: Uuid | string): PartitionLog {
    const { directories, partitionDirectories, current, future, cleaner } = this.#deps;
    const name = logDirectoryName(topicPartition);
    const log = current.get(name);
    const target = directories.find(directory);
    if (future.get(name) !== undefined) throw new StateError(`Log ${name} is already being copied`);
    if (log === undefined) throw new StateError(`No current log for ${name}`);
    if (target === undefined) throw new StateError(`Log directory ${directory} is unknown or offline`);
    if (log.logDir === target.path) throw new StateError(`Log ${name} is already in ${target.path}`);
    const futureName = partitionDirectories.transientName(topicPartition, 'future');
    const copy = partitionDirectories.create(topicPartition, futureName, {
      topicId: log.topicId,
      directory: target.path,
    });
    future.set(name, copy);
    log.future = copy;
    void cleaner()?.abortAndPauseCleaning(topicPartition);
    return copy;
  }

  /**
   * Copies the next bytes, at least one batch. Returns the number of bytes copied, which is 0 if the copy has caught
   * up.
   *
   * @throws StateError if the log cannot be copied, for example because it is damaged.
   * @throws StorageError if a file operation fails.
   */
  copy(topicPartition: TopicPartition, maxBytes: number): Promise<number> {
    return copyNext(this.#deps.host, this.#copyOf(topicPartition), maxBytes);
  }

  /**
   * Makes the copied records durable and updates the checkpoints.
   *
   * @throws StateError
   * @throws StorageError
   */
  async settle(topicPartition: TopicPartition): Promise<void> {
    const { host, partitionDirectories, cleaner } = this.#deps;
    const { log, future } = this.#copyOf(topicPartition);
    await host.flushed(future);
    await Promise.all([partitionDirectories.writeCheckpoints(future.logDir), cleaner()?.onCopied(log, future)]);
    await partitionDirectories.settled([future]);
  }

  /**
   * Pauses the log and lets its copy catch up. Afterwards the copy has all records that clients have seen, and they are
   * as durable as in the log.
   *
   * While the log is paused, it accepts appends but does not make them visible, so they are not acknowledged. The
   * caller must resume it by calling `maybeReplace` or `delete`. Without pausing, a copy on a disk with slow syncs
   * would never catch up with a busy log.
   *
   * @throws StateError
   * @throws StorageError
   */
  async catchUp(topicPartition: TopicPartition): Promise<void> {
    const { host } = this.#deps;
    const copy = this.#copyOf(topicPartition);
    const { log, future } = copy;
    log.state.isPaused = true;
    await this.#copyUpTo(copy, log.logEndOffset);
    if (future.recoveryPoint < promisedDurable(log.state)) await host.flushed(future);
    await this.#copyUpTo(copy, log.stagedEndOffset);
  }

  async #copyUpTo(copy: LogCopy, endOffset: number): Promise<void> {
    const { log, future } = copy;
    while (log.future === future && future.stagedEndOffset < Math.min(endOffset, log.stagedEndOffset)) {
      await copyNext(this.#deps.host, copy, CATCH_UP_BYTES);
    }
  }

  /**
   * Copies the last few bytes, replaces the log with its copy, and deletes the old log. Returns the copy, or null if
   * the copy is still incomplete and copying must continue.
   *
   * Call `settle` first. If a crash during the replacement leaves two logs, the next start keeps the more recent log.
   *
   * @throws StateError
   * @throws StorageError
   */
  maybeReplace(topicPartition: TopicPartition): PartitionLog | null {
    const { host } = this.#deps;
    const copy = this.#copyOf(topicPartition);
    const { log, future } = copy;
    copyRemaining(host, copy, MAX_REMAINING_BYTES);
    if (!isComplete(future, log)) {
      this.#resume(log);
      return null;
    }
    takeOver(future, log);
    this.#replace(log, future, true);
    // The old log may have records that were written but not yet visible. Publish them from the copy, so that they
    // become visible and are acknowledged once they are safe there.
    host.clock.soon(() => host.writer.publish(future));
    return future;
  }

  /** Unregisters a future log, and lets the current log of its partition be compacted again. */
  forget({ name, topicPartition }: PartitionLog): void {
    const { current, future, cleaner } = this.#deps;
    future.delete(name);
    const log = current.get(name);
    if (log !== undefined) {
      log.future = null;
      this.#resume(log);
    }
    cleaner()?.resumeCleaning(topicPartition);
  }

  /**
   * Cancels a move and deletes the copy. Returns false if the partition has no copy.
   *
   * @throws StorageError
   */
  delete(topicPartition: TopicPartition): boolean {
    const { future, partitionDirectories, cleaner } = this.#deps;
    const copy = future.get(logDirectoryName(topicPartition));
    if (copy === undefined) return false;
    this.forget(copy);
    cleaner()?.onRemoved(topicPartition, copy.logDir);
    partitionDirectories.delete(copy);
    return true;
  }

  /**
   * Resolves interrupted moves after the logs have been loaded. `duplicates` are the logs whose partition also has a
   * log in another log directory.
   *
   * @throws StateError
   */
  async resolveLoaded(duplicates: readonly PartitionLog[], isAssigned: IsAssigned): Promise<void> {
    for (const log of duplicates) await this.#resolveDuplicate(log, isAssigned);
    for (const future of [...this.#deps.future.values()]) await this.#resolveFuture(future, isAssigned);
  }

  /**
   * Keeps the more recent of two logs of the same partition. Two logs can remain after an interrupted move, or when a
   * missing disk returns.
   */
  async #resolveDuplicate(log: PartitionLog, isAssigned: IsAssigned): Promise<void> {
    const { host, directories, current, future } = this.#deps;
    if (!host.isOnline(log.logDir)) return;

    const logs = log.isFuture ? future : current;
    const other = logs.get(log.name);
    if (other !== undefined) checkSameTopic(log, other);

    // If both logs end at the same offset, prefer the larger log, because the smaller one may be an incomplete manual
    // copy.
    const isBetter = (candidate: PartitionLog): boolean =>
      isAhead(log, candidate) ||
      (!isAhead(candidate, log) &&
        (log.size > candidate.size ||
          (log.size === candidate.size && !isAssigned(candidate, directories.get(candidate.logDir)!.id))));

    const [kept, replaced] = other === undefined || isBetter(other) ? [log, other] : [other, log];
    const isRedundant = replaced !== undefined && includes(kept, replaced);
    // Adopt the replaced log's start offset only if it was raised by a deletion of records. Do not adopt a start offset
    // that is high because segments are missing.
    if (isRedundant && replaced.logStartOffset > replaced.segmentBaseOffsets[0]!) keepBounds(kept, replaced);
    else if (isRedundant) kept.updateHighWatermark(Math.max(kept.highWatermark, replaced.highWatermark));

    // Flush the kept log first, so that it is at least as durable as the log that is deleted.
    if (!(await this.#isFlushed(kept))) return;
    logs.set(log.name, kept);
    if (replaced === undefined) return;
    host.logger.warn({ log: log.name, kept: kept.directory, older: replaced.directory }, 'found two copies of a log');
    this.#retire(replaced, isRedundant);
  }

  /**
   * Resolves a move that a crash has interrupted. The crash may have undone directory renames, so this method compares
   * the records to decide which log is current:
   * - If the copy is more recent than the log, the copy had already replaced the log.
   * - Otherwise the move continues from the records that the log and the copy have in common.
   * - If only the copy exists, it counts as complete only if the metadata assigns the replica to the copy's directory.
   *   Any other assignment means that the move was unfinished, and that the original log was lost with its disk.
   */
  async #resolveFuture(future: PartitionLog, isAssigned: IsAssigned): Promise<void> {
    const { directories, partitionDirectories, current } = this.#deps;
    const log = current.get(future.name);
    if (log === undefined && directories.firstOffline() !== undefined) return;
    if (log !== undefined && !areOfSameTopic(log, future)) return;

    const directory = directories.get(future.logDir)!;
    const isReplacement = log === undefined ? isAssigned(future, directory.id) : isAhead(future, log);
    if (isReplacement && !(await this.#isFlushed(future))) return;

    partitionDirectories.onDirectory(directory, () => {
      if (isReplacement) {
        const isRedundant = log !== undefined && includes(future, log);
        if (isRedundant) keepBounds(future, log);
        this.#replace(log, future, isRedundant);
      } else if (log === undefined) {
        this.forget(future);
        partitionDirectories.quarantine(future, 'the disk from which they were being copied is gone');
      } else {
        alignFuture(future, log);
        log.future = future;
      }
    });
  }

  /** Makes a log durable; returns false if its log directory fails. */
  async #isFlushed(log: PartitionLog): Promise<boolean> {
    try {
      await this.#deps.host.flushed(log);
      return true;
    } catch (error) {
      if (error instanceof StorageError) return false;
      throw error;
    }
  }

  /**
   * Resumes a log that `catchUp` has paused. If the log has been replaced by its copy meanwhile, it publishes nothing.
   */
  #resume(log: PartitionLog): void {
    const { host } = this.#deps;
    if (!log.state.isPaused) return;
    log.state.isPaused = false;
    host.clock.soon(() => host.writer.publish(log));
  }

  #copyOf(topicPartition: TopicPartition): LogCopy {
    const name = logDirectoryName(topicPartition);
    const log = this.#deps.current.get(name);
    const future = this.#deps.future.get(name);
    if (log !== undefined && future !== undefined) return { log, future };
    throw new StateError(`No current and future log for ${name}`);
  }

  /**
   * Makes a copy the partition's log. If the old log's directory fails, that directory goes offline, but no error is
   * thrown.
   *
   * @throws StorageError if the copy's log directory fails.
   */
  #replace(log: PartitionLog | undefined, future: PartitionLog, isRedundant: boolean): void {
    const { partitionDirectories, current, cleaner } = this.#deps;
    const { name, topicPartition } = future;
    partitionDirectories.rename(future, name);
    if (log !== undefined) cleaner()?.onMoved(topicPartition, log.logDir, future.logDir);
    this.forget(future);
    current.set(name, future);
    if (log !== undefined) this.#retire(log, isRedundant);
  }

  /**
   * Deletes or quarantines a log that was replaced. If its log directory fails, the log stays there until the next
   * start.
   */
  #retire(log: PartitionLog, isRedundant: boolean): void {
    const { partitionDirectories } = this.#deps;
    try {
      if (isRedundant) partitionDirectories.delete(log);
      else partitionDirectories.quarantine(log, 'a more recent log of the partition does not provably contain them');
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      log.abandon();
    }
  }
}
