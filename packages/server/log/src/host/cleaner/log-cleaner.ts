/**
 * Compacts a broker's logs in the background. The dirtiest log is cleaned first, and each thread cleans one log at a
 * time.
 *
 * The cleaner repeats these steps:
 * 1. Compute how dirty each compacted log is.
 * 2. If a log needs cleaning, clean and commit its segments, one group at a time. Then update the checkpoint.
 * 3. If no log needs cleaning, apply retention and wait for `log.cleaner.backoff.ms`.
 *
 * Operations on a log never wait for its cleaning: a cancelled cleaning no longer changes the log, and ends by itself.
 * A log whose cleaning fails is not tried again. Source: org.apache.kafka.storage.internals.log.LogCleaner,
 * LogCleanerManager.
 */

import {
  CorruptDataError,
  memoryShare,
  type Random,
  StorageError,
  systemRandom,
  type Timer,
  type TopicPartition,
} from '@skarab/base';
import { ColdRead, tryReading } from '@skarab/storage';
import { NO_ROOM } from '../../core/cleaner/cleaned-segment-writer.ts';
import { type CleanerSettings, defaultCleanerSettings, limitsOf } from '../../core/cleaner/cleaner-settings.ts';
import { CleaningPlan } from '../../core/cleaner/cleaning-plan.ts';
import { CleaningStates } from '../../core/cleaner/cleaning-states.ts';
import type { CleanedSegment, CleaningOutcome } from '../../core/cleaner/cleaning-task.ts';
import { assessLog, dirtiest, type LogToClean, needsCleaning } from '../../core/cleaner/log-to-clean.ts';
import { logDirectoryName } from '../../core/file-names.ts';
import type { LogEnvironment } from '../../core/log-environment.ts';
import type { LogSegment } from '../../core/log-segment.ts';
import type { PartitionLog } from '../../core/partition-log.ts';
import { preloadRetention } from '../../core/retention.ts';
import { hasOverflow } from '../../core/segment-split.ts';
import { discardSplit, writeSplit } from '../split-segment.ts';
import { applyRetention, type LogVisitor, visitLogs } from '../visit-logs.ts';
import { CleanerCheckpoints } from './cleaner-checkpoints.ts';
import { CleanerMetrics } from './cleaner-metrics.ts';
import { LoopRunner } from './loop-runner.ts';
import type { CleaningRunner } from './run-cleaning.ts';
import { ThreadRunner } from './thread-runner.ts';

/** Provides the logs to clean; a `LogManager`. */
interface LogCleanerOwner extends Pick<LogEnvironment, 'clock' | 'logger' | 'storage' | 'onStorageError'> {
  /** Returns all loaded logs. The cleaner ignores the future logs among them. */
  logs(): readonly PartitionLog[];
  /** Returns the paths of the online log directories. */
  onlineDirectories(): readonly string[];
  readonly host?: { deleteNow(logDir: string): Promise<void> };
}

export interface LogCleanerOptions {
  readonly settings: CleanerSettings;
  readonly random?: Random;
  /** Runs the cleanings. Default: in threads for storage on disk, otherwise on the event loop. */
  readonly runner?: CleaningRunner;
}

export class LogCleaner {
  readonly metrics: CleanerMetrics;
  readonly #owner: LogCleanerOwner;
  readonly #random: Random;
  readonly #runner: CleaningRunner;
  readonly #checkpoints: CleanerCheckpoints;
  readonly #states = new CleaningStates();
  /** The logs whose last cleaning has found no room on the disk, each with the time of its next attempt. */
  readonly #postponed = new WeakMap<PartitionLog, number>();
  /** The logs whose cleaning has failed, each with its record size limit of that time. A higher limit is retried. */
  readonly #uncleanable = new Map<PartitionLog, number>();
  readonly #running = new Set<Promise<unknown>>();
  #settings: CleanerSettings;
  #timer: Timer | null = null;
  #assessing: Promise<LogToClean | null> | null = null;
  #isStarted = false;
  #isWorking = false;
  #isWanted = false;

  /** Reads the cleaner checkpoints. All logs must have been loaded. */
  constructor(owner: LogCleanerOwner, options: LogCleanerOptions) {
    const { clock, storage, logger } = owner;
    const loop = new LoopRunner(storage, clock);
    this.#owner = owner;
    this.#settings = options.settings;
    this.#random = options.random ?? systemRandom;
    this.#runner = options.runner ?? (storage.isOnDisk === true ? new ThreadRunner({ loop, logger }) : loop);
    this.metrics = new CleanerMetrics(clock.nowMs(), () => this.#settings.threads);
    this.#checkpoints = new CleanerCheckpoints(owner, owner.onlineDirectories());
    this.#checkpoints.retain(owner.logs());
  }

  /** Starts looking for dirty logs, now and periodically. */
  start(): void {
    this.#isStarted = true;
    this.#wakeAfter(0);
  }

  /** Cancels running cleanings and waits until they have ended. */
  async stop(): Promise<void> {
    this.#isStarted = false;
    this.#timer?.cancel();
    this.#timer = null;
    this.#states.cancelAll();
    await Promise.all([this.#assessing, ...this.#running]);
    await this.#runner.close();
    await this.#checkpoints.settled();
  }

  /** Replaces the settings, with effect on later cleanings. */
  updateSettings(settings: CleanerSettings): void {
    this.#settings = settings;
    if (this.#isStarted) this.#wakeAfter(0);
  }

  /** True if a log is being cleaned. Retention must not delete its segments meanwhile. */
  isCleaning(log: PartitionLog): boolean {
    return this.#states.isRunning(log.name);
  }

  /** Returns the first offset of a log that is not clean; null if the log was never compacted. */
  firstDirtyOffset(log: PartitionLog): number | null {
    return this.#checkpoints.get(log);
  }

  /** Cancels the cleaning of a log. Resolves once the cleaning no longer uses the partition directory. */
  abortCleaning(topicPartition: TopicPartition): Promise<void> {
    const name = logDirectoryName(topicPartition);
    this.#states.cancel(name);
    return new Promise((resolve) => this.#states.whenIdle(name, resolve));
  }

  /**
   * Like `abortCleaning`, but also pauses the cleaning of the log. Each call needs a matching call of `resumeCleaning`.
   */
  abortAndPauseCleaning(topicPartition: TopicPartition): Promise<void> {
    this.#states.pause(logDirectoryName(topicPartition));
    return this.abortCleaning(topicPartition);
  }

  resumeCleaning(topicPartition: TopicPartition): void {
    this.#states.resume(logDirectoryName(topicPartition));
  }

  /** Called after a truncation. Records that are later appended at the truncated offsets must count as dirty. */
  onTruncated(log: PartitionLog): void {
    if (log.isFuture) return;
    this.#states.cancel(log.name);
    this.#checkpoints.cap(log, log.state.segments.active.baseOffset);
  }

  /** Called after a log was removed from a log directory. */
  onRemoved(topicPartition: TopicPartition, logDir: string): void {
    this.#states.cancel(logDirectoryName(topicPartition));
    this.#checkpoints.remove(topicPartition, logDir);
  }

  /**
   * Copies the cleaner checkpoint of a log to its future log. The future log needs it, because it has the same offset
   * gaps that compaction left in the current log. Call this after the records have been copied.
   */
  async onCopied(log: PartitionLog, future: PartitionLog): Promise<void> {
    const firstDirtyOffset = this.#checkpoints.get(log);
    if (firstDirtyOffset !== null) this.#checkpoints.set(future, firstDirtyOffset);
    await this.#checkpoints.settled();
  }

  /** Called after a log was replaced by its copy in another log directory. */
  onMoved(topicPartition: TopicPartition, fromLogDir: string, toLogDir: string): void {
    this.#states.cancel(logDirectoryName(topicPartition));
    this.#checkpoints.move(topicPartition, fromLogDir, toLogDir);
  }

  /** Called after a log directory has failed and its logs are closed. */
  onLogDirFailure(logDir: string): void {
    this.#checkpoints.forget(logDir);
  }

  /** Returns the logs whose cleaning has failed. */
  uncleanableLogs(): PartitionLog[] {
    return [...this.#uncleanable.keys()].filter((log) => !log.state.isClosed);
  }

  /**
   * Returns how many dirty bytes a log directory has in logs whose cleaning has failed.
   *
   * @throws StorageError
   */
  uncleanableBytes(logDir: string): number {
    const nowMs = this.#owner.clock.nowMs();
    const logs = this.uncleanableLogs().filter((log) => log.logDir === logDir);
    return logs.reduce((sum, log) => sum + assessLog(log, this.#checkpoints.get(log), nowMs).cleanableBytes, 0);
  }

  /** Cleans the dirtiest log that needs it, if any; returns whether the cleaning was completed. */
  async cleanDirtiest(): Promise<boolean> {
    const found = await this.#findDirtiest();
    return found !== null && (await this.#clean(found));
  }

  #wakeAfter(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#owner.clock.after(delayMs, () => {
      this.#timer = null;
      this.#track(this.#work());
    });
  }

  /**
   * Starts cleanings and applies retention. If this method is called while it is already running, it runs once more
   * afterwards.
   */
  async #work(): Promise<void> {
    this.#isWanted = true;
    if (this.#isWorking) return;
    this.#isWorking = true;
    try {
      while (this.#isStarted && this.#isWanted) {
        this.#isWanted = false;
        await this.#startCleanings();
        if (this.#isStarted) await this.#deleteOldSegments();
      }
    } finally {
      this.#isWorking = false;
    }
    if (this.#isStarted && this.#timer === null) this.#wakeAfter(this.#settings.backoffMs);
  }

  /** Starts cleanings until all threads are busy or no log needs cleaning. */
  async #startCleanings(): Promise<void> {
    while (this.#states.runningCount < this.#settings.threads) {
      const found = await this.#findDirtiest();
      if (found === null || !this.#isStarted) return;
      this.#track(this.#clean(found).then(() => this.#isStarted && this.#wakeAfter(0)));
    }
  }

  #track(work: Promise<unknown>): void {
    const tracked: Promise<unknown> = work
      .catch((error: unknown) => this.#owner.logger.error({ error: String(error) }, 'log cleaning failed'))
      .finally(() => this.#running.delete(tracked));
    this.#running.add(tracked);
  }

  /**
   * Returns the dirtiest log that needs cleaning, or null. If another search is already running, waits for it to finish
   * first.
   */
  async #findDirtiest(): Promise<LogToClean | null> {
    while (this.#assessing !== null) await this.#assessing;
    this.#assessing = this.#assessAll();
    try {
      return await this.#assessing;
    } finally {
      this.#assessing = null;
    }
  }

  async #assessAll(): Promise<LogToClean | null> {
    const nowMs = this.#owner.clock.nowMs();
    const candidates: LogToClean[] = [];
    for (const [log, maxRecordBytes] of this.#uncleanable)
      if (log.state.isClosed || log.config.maxRecordBytes > maxRecordBytes) this.#uncleanable.delete(log);
    await this.#forEachFree((log) => {
      const candidate = assessLog(log, this.#checkpoints.get(log), nowMs);
      if (candidate.isCheckpointInvalid) this.#correctCheckpoint(candidate);
      // Add a checkpoint entry now. It tells recovery that this log may have gaps, even if its topic is no longer
      // compacted by then.
      else if (this.#checkpoints.get(log) === null) this.#checkpoints.set(log, candidate.firstDirtyOffset);
      if (candidate.cleanBytes + candidate.cleanableBytes > 0) candidates.push(candidate);
    });
    const isDue = (log: PartitionLog): boolean => (this.#postponed.get(log) ?? 0) <= this.#owner.clock.monotonicMs();
    const found = dirtiest(candidates.filter(({ log }) => this.#isCleanable(log) && isDue(log)));
    this.metrics.onAssessed(candidates, found, nowMs);
    return found;
  }

  #correctCheckpoint({ log, firstDirtyOffset }: LogToClean): void {
    // Warn only if the topic has no retention. Retention can move the log start offset past the checkpoint, which is
    // normal.
    if (!log.config.delete) {
      this.#owner.logger.warn(
        { log: log.name, checkpoint: this.#checkpoints.get(log), logStartOffset: firstDirtyOffset },
        'cleaner checkpoint is outside the log, cleaning from the log start offset',
      );
    }
    this.#checkpoints.set(log, firstDirtyOffset);
  }

  #isCleanable(log: PartitionLog): boolean {
    return !log.state.isClosed && !log.isFuture && this.#states.isFree(log.name) && !this.#uncleanable.has(log);
  }

  async #clean({ log }: LogToClean): Promise<boolean> {
    if (!this.#isCleanable(log)) return false;

    // Assess the log again. The search took several event loop iterations, so the log may have changed.
    const found = assessLog(log, this.#checkpoints.get(log), this.#owner.clock.nowMs());
    if (!needsCleaning(found)) return false;

    const controller = new AbortController();
    this.#states.start(log.name, () => controller.abort());
    let plan: CleaningPlan | null = null;

    try {
      const planned = tryReading(() => this.#plan(found));
      // The log may change during the load, so it is assessed again afterwards.
      if (planned instanceof ColdRead) return await planned.load().then(() => false);
      plan = planned;
      // Wait for pending writes, because a cleaner thread reads the files directly and would not see them.
      const written = this.#owner.storage.whenWritten?.(log.logDir);
      if (written !== undefined) await written;
      const outcome = await this.#runner.run(plan.task, this.#committer(log, plan), controller.signal);
      return this.#onOutcome(found, plan, outcome);
    } catch (error) {
      const overflowed = plan === null || !(error instanceof CorruptDataError) ? undefined : overflowedIn(plan);
      if (plan !== null && overflowed !== undefined) return await this.#split(log, plan, overflowed);
      this.#onFailure(log, plan, error);
      return false;
    } finally {
      this.#states.finish(log.name);
    }
  }

  /**
   * Splits a segment that could not be cleaned because its offsets are out of range for its indexes. The log is then
   * cleaned from its start.
   */
  async #split(log: PartitionLog, plan: CleaningPlan, segment: LogSegment): Promise<boolean> {
    const { storage, clock, logger } = this.#owner;
    const target = { storage, directory: log.directory, config: log.config, nowMs: clock.nowMs() };
    try {
      const parts = await writeSplit(segment, target);
      if (this.#states.isCancelled(log.name) || !plan.commitSplit(segment.baseOffset, parts)) {
        discardSplit(target, parts);
        return false;
      }
      await storage.syncDirectory(log.directory);
      logger.info({ log: log.name, baseOffset: segment.baseOffset, parts: parts.length }, 'segment split');
      return true;
    } catch (error) {
      this.#onFailure(log, plan, error);
      return false;
    }
  }

  #plan(found: LogToClean): CleaningPlan {
    const size = this.#settings.dedupeBufferSize;
    // JVM Kafka's default size of the offset map assumes a 1 GB heap, so the default is scaled to the available memory.
    // A smaller map only makes compaction take more rounds.
    const dedupeBufferSize = size === defaultCleanerSettings.dedupeBufferSize ? memoryShare(1 / 8, size) : size;
    return new CleaningPlan(found, {
      limits: limitsOf({ ...this.#settings, dedupeBufferSize }),
      nowMs: this.#owner.clock.nowMs(),
      seed: this.#random.int(0x1_0000_0000),
    });
  }

  #committer(log: PartitionLog, plan: CleaningPlan): (cleaned: CleanedSegment) => Promise<boolean> {
    return async (cleaned) => {
      await this.#checkpoints.settled();
      if (this.#states.isCancelled(log.name) || !plan.commit(cleaned)) return false;
      await this.#owner.storage.syncDirectory(log.directory);
      // The next segment may need the space of those that were just replaced.
      const { surplusBytes } = log.state.environment.spaceOf(log.logDir).measure();
      if (surplusBytes < log.config.segmentBytes) await this.#owner.host?.deleteNow(log.logDir);
      return true;
    };
  }

  #onOutcome({ log, firstDirtyOffset }: LogToClean, plan: CleaningPlan, outcome: CleaningOutcome): boolean {
    const { isComplete, endOffset, stats } = outcome;
    if (!isComplete || this.#states.isCancelled(log.name) || !plan.isValid) {
      this.#owner.logger.debug({ log: log.name }, 'log cleaning abandoned: the log has changed');
      return false;
    }
    this.#checkpoints.set(log, endOffset);
    this.#postponed.delete(log);
    this.metrics.onCleaned(stats);
    this.#owner.logger.info({ log: log.name, firstDirtyOffset, endOffset, ...stats }, 'log cleaned');
    if (stats.invalidRecordsRead > 0) {
      this.#owner.logger.warn({ log: log.name, records: stats.invalidRecordsRead }, 'dropped records without a key');
    }
    return true;
  }

  #onFailure(log: PartitionLog, plan: CleaningPlan | null, error: unknown): void {
    // Ignore the failure of a cleaning that was cancelled or whose log has changed. Deletions, moves and truncations do
    // not wait for a cleaning, so the cleaning may find missing or changed files.
    if (plan !== null && (this.#states.isCancelled(log.name) || !plan.isValid)) return;
    if (error instanceof StorageError) {
      if (error.errno === NO_ROOM) this.#postpone(log);
      else this.#owner.onStorageError(log.logDir, error);
      return;
    }
    this.#uncleanable.set(log, (plan?.task ?? log).config.maxRecordBytes);
    this.#owner.logger.error(
      { log: log.name, error: String(error) },
      'log cleaning failed, marking the log as uncleanable',
    );
  }

  #postpone(log: PartitionLog): void {
    const { clock, logger } = this.#owner;
    if (!this.#postponed.has(log))
      logger.warn({ log: log.name }, 'compaction waits until the disk has room for a cleaned segment; free some space');
    this.#postponed.set(log, clock.monotonicMs() + this.#settings.backoffMs);
  }

  /** Applies retention and the log start offset to compacted logs that are not being cleaned. */
  #deleteOldSegments(): Promise<void> {
    return this.#forEachFree(applyRetention);
  }

  /** Visits the compacted logs that are not being cleaned, and yields to the event loop from time to time. */
  async #forEachFree(visit: LogVisitor['visit']): Promise<void> {
    const { clock } = this.#owner;
    await visitLogs(clock, this.#owner.logs(), {
      isWanted: (log) => log.config.compact && this.#isCleanable(log),
      preload: (log) => {
        preloadRetention(log.state);
        assessLog(log, this.#checkpoints.get(log), clock.nowMs());
      },
      visit,
      onError: (log, error) => this.#onFailure(log, null, error),
    });
  }
}

/**
 * Returns the first segment of a plan whose offsets are out of range for its indexes. Returns undefined if there is no
 * such segment, or if a segment is damaged.
 */
function overflowedIn(plan: CleaningPlan): LogSegment | undefined {
  try {
    return plan.isValid ? plan.segments.find(hasOverflow) : undefined;
  } catch {
    return undefined;
  }
}
