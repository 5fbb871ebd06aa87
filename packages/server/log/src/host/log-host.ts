/**
 * The environment of logs: writer, flusher, epoch checkpoints, timers, and the set of offline log directories.
 *
 * Each server has one host. KRaft's metadata log, which the `LogManager` does not manage, uses the same host.
 */
import {
  type Clock,
  getOrInsert,
  type Logger,
  mapSliced,
  memoryShare,
  type Random,
  StorageError,
  silentLogger,
  systemRandom,
} from '@skarab/base';
import { ExpansionAllowance } from '@skarab/records';
import type { Storage } from '@skarab/storage';
import { DiskSpace } from '../core/disk-space.ts';
import { defaultLogSettings, type LogEnvironment, type LogSettings } from '../core/log-environment.ts';
import type { PartitionLog } from '../core/partition-log.ts';
import { RECENT_WRITES_BYTES, RecentWrites } from '../core/recent-writes.ts';
import type { Steps } from '../core/steps.ts';
import { DEFAULT_TAIL_CACHE_BYTES, TailCache } from '../core/tail-cache.ts';
import { mustSyncFirst } from '../core/writing.ts';
import { EpochCheckpoints } from './epoch-checkpoints.ts';
import { LogFlusher } from './log-flusher.ts';
import type { LogListener } from './log-listener.ts';
import { LogWriter } from './log-writer.ts';
import { QuarantineCatalog } from './quarantine-catalog.ts';
import { runSteps } from './run-steps.ts';

export interface LogHostOptions {
  readonly storage: Storage;
  readonly clock: Clock;
  readonly logger?: Logger;
  readonly random?: Random;
  readonly settings?: Partial<LogSettings>;
  readonly listener?: LogListener;
  /** Memory budget of the tail cache; 0 for in-memory storage. Default 16 MiB, or less in a small container. */
  readonly tailCacheBytes?: number;
  /** Called once for each log directory that fails, in a separate event-loop turn. */
  readonly onLogDirFailure?: (logDir: string, error: StorageError) => void;
}

const silentListener: LogListener = { onAppended: () => {} };

export class LogHost implements LogEnvironment {
  readonly storage: Storage;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly tailCache: TailCache;
  readonly recentWrites: RecentWrites;
  readonly expansion: ExpansionAllowance;
  /** May be replaced at run time. */
  settings: LogSettings;
  readonly writer: LogWriter;
  /** The listener that is notified of appends. May be set after construction. */
  listener: LogListener;
  /** Called after a truncation: checkpointed offsets may now be too high. */
  onTruncated: (log: PartitionLog, oldRecoveryPoint: number) => void = () => {};
  readonly quarantine: QuarantineCatalog = new QuarantineCatalog(this);
  /** The logs with new records, in order, until `LogMaintenance` has written their index entries. */
  readonly appended = new Set<PartitionLog>();
  readonly #spaces = new Map<string, DiskSpace>();
  /** The actions of `deleteLater` that have not run yet, each with its log directory. */
  readonly #deletions = new Map<() => void, string>();
  /** The calls of `remove` that have not finished yet, each with its log directory. */
  readonly #removals = new Map<Promise<unknown>, string>();
  readonly #flusher: LogFlusher;
  readonly #epochs: EpochCheckpoints;
  readonly #offline = new Map<string, StorageError>();
  readonly #failureListeners: ((logDir: string, error: StorageError) => void)[] = [];
  /** The actions that `later` has postponed while `whileLoading` runs. Null at other times. */
  #postponed: (() => void)[] | null = null;

  constructor(options: LogHostOptions) {
    this.storage = options.storage;
    this.clock = options.clock;
    this.random = options.random ?? systemRandom;
    this.logger = options.logger ?? silentLogger;
    this.settings = { ...defaultLogSettings, ...options.settings };
    this.listener = options.listener ?? silentListener;
    this.tailCache = new TailCache(options.tailCacheBytes ?? memoryShare(1 / 32, DEFAULT_TAIL_CACHE_BYTES));
    this.recentWrites = new RecentWrites(memoryShare(1 / 4, RECENT_WRITES_BYTES));
    this.expansion = new ExpansionAllowance((callback) => options.clock.soon(callback));
    if (options.onLogDirFailure !== undefined) this.#failureListeners.push(options.onLogDirFailure);
    this.writer = new LogWriter(this);
    this.#epochs = new EpochCheckpoints(this, (log, error) => this.onStorageError(log.logDir, error));
    this.#flusher = new LogFlusher(this, this.#epochs);
  }

  /** Adds a listener for log directories that fail from now on. */
  onLogDirFailure(listener: (logDir: string, error: StorageError) => void): void {
    this.#failureListeners.push(listener);
  }

  onStaged(log: PartitionLog): void {
    this.writer.add(log);
  }

  flush(log: PartitionLog, onFlushed: (error: StorageError | null) => void): void {
    this.#flusher.flush(log, onFlushed);
  }

  /**
   * Resolves once everything appended to a log so far is durable.
   *
   * @throws StorageError
   */
  flushed(log: PartitionLog): Promise<void> {
    return new Promise((resolve, reject) => {
      this.flush(log, (error) => (error === null ? resolve() : reject(error)));
    });
  }

  onSynced(log: PartitionLog, hasMoved: boolean): void {
    if (hasMoved) this.listener.onAppended(log);
    const { state } = log;
    // With flush.messages, records that were written during the sync need another sync.
    if (!state.isClosed && state.logEnd.offset < state.writtenEndOffset && mustSyncFirst(state))
      this.writer.publish(log);
  }

  onEpochsChanged(log: PartitionLog): void {
    this.#epochs.onChanged(log);
  }

  /** Resolves once `leader-epoch-checkpoint` is up to date, or its log directory has failed. */
  async persistEpochs(log: PartitionLog): Promise<void> {
    await this.#epochs.settled(log);
  }

  /**
   * Abandons a log that could not be loaded. Resolves once any write of its leader epoch checkpoint has finished, so
   * that the directory can be loaded again.
   */
  async discard(log: PartitionLog): Promise<void> {
    log.abandon();
    await this.#epochs.settled(log);
  }

  remove(paths: readonly string[], logDir: string): void {
    if (!this.isOnline(logDir)) return;
    const removal: Promise<unknown> = Promise.all(paths.map((path) => this.storage.remove(path)))
      .catch((error: unknown) => {
        if (!(error instanceof StorageError)) throw error;
        this.onStorageError(logDir, error);
      })
      .finally(() => this.#removals.delete(removal));
    this.#removals.set(removal, logDir);
  }

  deleteLater(logDir: string, delayMs: number, action: () => void): void {
    this.#deletions.set(action, logDir);
    this.later(delayMs, () => this.#runDeletion(action));
  }

  /** Runs the pending deletions of a log directory now, and resolves once the files are gone. */
  async deleteNow(logDir: string): Promise<void> {
    await mapSliced(this.clock, keysWith(this.#deletions, logDir), (action) => this.#runDeletion(action));
    await Promise.all(keysWith(this.#removals, logDir));
  }

  #runDeletion(action: () => void): void {
    if (this.#deletions.delete(action)) action();
  }

  run(steps: Steps<void>, onDone: (error: unknown) => void): void {
    runSteps(steps).then(() => onDone(null), onDone);
  }

  spaceOf(logDir: string): DiskSpace {
    return this.#spaces.get(logDir) ?? getOrInsert(this.#spaces, logDir, () => new DiskSpace(logDir, this));
  }

  later(delayMs: number, action: () => void): void {
    if (this.#postponed === null) this.clock.after(delayMs, action);
    else this.#postponed.push(() => this.later(delayMs, action));
  }

  /**
   * Runs `load`, and postpones all actions scheduled with `later` until it has finished. Recovery reads one log after
   * the other, and each read would otherwise wait in the thread pool behind the syncs and deletions of the logs that
   * were recovered earlier.
   */
  async whileLoading(load: () => Promise<void>): Promise<void> {
    const postponed: (() => void)[] = [];
    this.#postponed = postponed;
    try {
      await load();
    } finally {
      this.#postponed = null;
      for (const schedule of postponed) schedule();
    }
  }

  onStorageError(logDir: string, error: StorageError): void {
    if (this.#offline.has(logDir)) return;
    this.#offline.set(logDir, error);
    this.logger.error(
      { logDir, path: error.path, errno: error.errno, error: error.message },
      'log directory failed, taking it offline',
    );
    this.clock.soon(() => this.#notifyOfFailure(logDir, error));
  }

  /** Calls every listener, even after one has thrown. Otherwise the node could stay ready without its disk. */
  #notifyOfFailure(logDir: string, error: StorageError): void {
    const faults: unknown[] = [];
    for (const listener of this.#failureListeners) {
      try {
        listener(logDir, error);
      } catch (fault) {
        faults.push(fault);
      }
    }
    if (faults.length > 0) throw faults[0];
  }

  /** The error messages of the offline log directories. */
  get failures(): string[] {
    return [...this.#offline.values()].map(({ message }) => message);
  }

  isOnline(logDir: string): boolean {
    return !this.#offline.has(logDir);
  }
}

function keysWith<Key>(logDirs: ReadonlyMap<Key, string>, logDir: string): Key[] {
  return [...logDirs.keys()].filter((key) => logDirs.get(key) === logDir);
}
