/**
 * Manages all logs of a broker: loads, creates, moves and deletes them, and runs their periodic maintenance.
 *
 * 1. `open` locks, identifies and loads every log directory. From then on, logs can be looked up, created, deleted and
 *    moved.
 * 2. `start` begins the periodic maintenance and compaction.
 * 3. `close` flushes the logs, writes the checkpoints, and marks the shutdown as clean.
 *
 * Loading deletes no records because of a topic's configuration. Only retention and compaction do, and they wait for
 * `start`. Excludes KRaft's metadata log. Source: kafka.log.LogManager.
 */
import { CorruptDataError, mapSliced, StorageError, type TopicPartition, type Uuid } from '@skarab/base';
import type { LogConfig, LogUsage } from '@skarab/config';
import type { Storage } from '@skarab/storage';
import { defaultCleanerSettings } from '../core/cleaner/cleaner-settings.ts';
import { logDirectoryName } from '../core/file-names.ts';
import type { PartitionLog } from '../core/partition-log.ts';
import { LogCleaner } from './cleaner/log-cleaner.ts';
import { loadDirectory } from './load-directory.ts';
import { LogDirectories } from './log-directories.ts';
import { LogDirectory } from './log-directory.ts';
import { LogHost } from './log-host.ts';
import { defaultMaintenanceIntervals, LogMaintenance, type MaintenanceOwner } from './log-maintenance.ts';
import type { CreateLogOptions, LogManagerOptions } from './log-manager-options.ts';
import { LogMoves } from './log-moves.ts';
import { LogTable } from './log-table.ts';
import { closePartitionLog } from './open-log.ts';
import { PartitionDirectories } from './partition-directories.ts';
import type { QuarantineEntry } from './quarantine-catalog.ts';
import { SpaceMonitor } from './space-monitor.ts';

export class LogManager implements MaintenanceOwner {
  readonly host: LogHost;
  /** The moves of logs to other log directories. */
  readonly moves: LogMoves;
  readonly #options: LogManagerOptions;
  readonly directories: LogDirectories;
  readonly #current = new LogTable();
  readonly #future = new LogTable();
  readonly #partitionDirectories: PartitionDirectories;
  /** The names of the logs that have `flush.ms`. Undefined if that may have changed. */
  #withFlushMs: string[] | undefined;
  #maintenance: LogMaintenance | null = null;
  #monitors: SpaceMonitor[] = [];
  #cleaner: LogCleaner | null = null;

  private constructor(options: LogManagerOptions) {
    const { onLogDirFailure: onFailure, ...hostOptions } = options;
    this.#options = options;
    this.host = new LogHost(hostOptions);
    this.host.onLogDirFailure((logDir) => this.#abandonLogsIn(logDir));
    if (onFailure !== undefined) this.host.onLogDirFailure(onFailure);

    this.host.onTruncated = (log, oldRecoveryPoint) => {
      const directory = this.directories.get(log.logDir);
      const written = directory?.recoveryPoints
        .write()
        .catch((error: StorageError) => this.onStorageError(log.logDir, error));
      if (written !== undefined && log.recoveryPoint < oldRecoveryPoint) {
        log.state.pendingCheckpoints++;
        void written.then(() => log.state.pendingCheckpoints--);
      }
      this.#cleaner?.onTruncated(log);
    };

    const directories = options.logDirs.map(
      (path) =>
        new LogDirectory(path, options.storage, this.host.logger, () =>
          this.isOnline(path) ? this.logsIn(path) : null,
        ),
    );
    this.directories = new LogDirectories(directories, (path) => this.isOnline(path));

    const parts = { host: this.host, directories: this.directories };
    const current = this.#current;
    const future = this.#future;
    this.#partitionDirectories = new PartitionDirectories({
      ...parts,
      options,
      countIn: (path) => current.countIn(path) + future.countIn(path),
    });

    this.moves = new LogMoves({
      ...parts,
      partitionDirectories: this.#partitionDirectories,
      current,
      future,
      cleaner: () => this.#cleaner,
    });
  }

  /**
   * Locks the log directories and loads all logs. A directory that fails goes offline.
   *
   * @throws StateError if another process uses a directory.
   * @throws StateError if two logs of the same name belong to different topics, one of which was deleted.
   * @throws StorageError if all directories have failed.
   */
  static async open(options: LogManagerOptions): Promise<LogManager> {
    const manager = new LogManager(options);
    try {
      await manager.host.whileLoading(() => manager.#load());
    } catch (error) {
      for (const directory of manager.directories.all) directory.release();
      throw error;
    }
    manager.#partitionDirectories.isLoading = false;
    const settings = options.cleaner ?? defaultCleanerSettings;
    if (settings.enable) {
      manager.#cleaner = new LogCleaner(manager, { settings, random: manager.host.random });
      for (const { topicPartition } of manager.#future.values()) {
        void manager.#cleaner.abortAndPauseCleaning(topicPartition);
      }
    }
    return manager;
  }

  /**
   * Starts retention, compaction, periodic flushes and checkpoints. All logs must have the current configuration of
   * their topics.
   */
  start(): void {
    const maintenance = new LogMaintenance(this, { ...defaultMaintenanceIntervals, ...this.#options.intervals });
    this.#maintenance = maintenance;
    this.#monitors = this.onlineDirectories().map(
      (logDir) =>
        new SpaceMonitor(this.host, logDir, {
          usage: () => usageOf(this.logsIn(logDir)),
          applyRetention: () => maintenance.deleteOldSegments(this.logsIn(logDir)),
        }),
    );
    this.#cleaner?.start();
  }

  get clock(): LogHost['clock'] {
    return this.host.clock;
  }

  get logger(): LogHost['logger'] {
    return this.host.logger;
  }

  get storage(): Storage {
    return this.host.storage;
  }

  /** The cleaner; null if `log.cleaner.enable` is false. */
  get cleaner(): LogCleaner | null {
    return this.#cleaner;
  }

  /** Returns the log of a partition, or undefined. */
  get(topicPartition: TopicPartition): PartitionLog | undefined {
    return this.#current.get(logDirectoryName(topicPartition));
  }

  /** Returns the future log of a partition, which is being copied to another log directory, or undefined. */
  getFuture(topicPartition: TopicPartition): PartitionLog | undefined {
    return this.#future.get(logDirectoryName(topicPartition));
  }

  /** Returns all logs, including future ones. */
  logs(): PartitionLog[] {
    return [...this.#current.values(), ...this.#future.values()];
  }

  logsWithFlushMs(): PartitionLog[] {
    this.#withFlushMs ??= [...this.#current.values()].flatMap(({ name, config }) =>
      Number.isFinite(config.flushMs) ? name : [],
    );
    return this.#withFlushMs.flatMap((name) => [this.#current.get(name) ?? [], this.#future.get(name) ?? []].flat());
  }

  /** Returns the logs in a log directory, including future ones. */
  logsIn(logDir: string): PartitionLog[] {
    return this.logs().filter((log) => log.logDir === logDir);
  }

  /**
   * Returns the log of a partition, creating it if necessary.
   *
   * @throws StorageError
   */
  getOrCreate(topicPartition: TopicPartition, options: CreateLogOptions = {}): PartitionLog {
    const name = logDirectoryName(topicPartition);
    const known = this.#current.get(name);
    if (known !== undefined) return known;
    const log = this.#partitionDirectories.create(topicPartition, name, options);
    this.#current.set(name, log);
    this.#withFlushMs = undefined;
    return log;
  }

  /**
   * Resolves once a node's only disk has created and renamed the directories of `getOrCreate` and `delete`. Undefined
   * if there is nothing to wait for.
   */
  get whenDirectoriesChanged(): Promise<void> | undefined {
    return this.#partitionDirectories.changing;
  }

  /** Applies a changed topic configuration to the partition's log and future log. */
  updateConfig(topicPartition: TopicPartition, config: LogConfig): void {
    this.#withFlushMs = undefined;
    this.get(topicPartition)?.updateConfig(config);
    this.getFuture(topicPartition)?.updateConfig(config);
  }

  /**
   * Makes the log start offset durable, so that a crash does not restore deleted records. Also resolves if the log
   * directory fails.
   */
  async persistLogStart(topicPartition: TopicPartition): Promise<void> {
    let kept: PartitionLog | undefined;
    // Repeat if the future log has replaced the current log while the start offset was being written.
    for (let log = this.get(topicPartition); log !== undefined && log !== kept; log = this.get(topicPartition)) {
      kept = log;
      const copies = log.future === null ? [log] : [log, log.future];
      await Promise.all(copies.map((copy) => this.#partitionDirectories.persistStart(copy)));
    }
  }

  /**
   * Removes a partition's log and schedules the deletion of its directory. Returns false if the partition has no log.
   *
   * @throws StorageError
   */
  delete(topicPartition: TopicPartition): boolean {
    const name = logDirectoryName(topicPartition);
    const log = this.#current.get(name);
    const hadFuture = this.moves.delete(topicPartition);
    if (log === undefined) return hadFuture;
    this.#current.delete(name);
    this.#cleaner?.onRemoved(topicPartition, log.logDir);
    this.#partitionDirectories.delete(log);
    return true;
  }

  /**
   * Takes a log out of service, without deleting it.
   *
   * @throws StorageError
   */
  setAsideStray(log: PartitionLog, reason = 'the metadata has no such replica on this broker'): void {
    // Unregister the log only if it is the one that is registered for its partition. During loading, the registered log
    // may be the partition's valid log in another directory.
    if (this.getFuture(log.topicPartition) === log) this.moves.forget(log);
    if (this.get(log.topicPartition) === log) this.#current.delete(log.name);
    if (!log.isFuture) this.#cleaner?.onRemoved(log.topicPartition, log.logDir);
    this.#partitionDirectories.quarantine(log, reason);
  }

  /** Returns the quarantined records of the online log directories, oldest first within each. */
  quarantined(): QuarantineEntry[] {
    return this.onlineDirectories().flatMap((logDir) => this.host.quarantine.list(logDir));
  }

  /**
   * Deletes an entry of `quarantined`. Resolves with false if there is no such entry, so a client may supply the names.
   *
   * @throws StorageError
   */
  async removeQuarantined({ logDir, name }: Pick<QuarantineEntry, 'logDir' | 'name'>): Promise<boolean> {
    const entry = this.quarantined().find((each) => each.logDir === logDir && each.name === name);
    if (entry !== undefined) await this.host.quarantine.remove(entry, 'an operator has requested it');
    return entry !== undefined;
  }

  onlineDirectories(): string[] {
    return this.onlineLogDirectories().map(({ path }) => path);
  }

  onlineLogDirectories(): LogDirectory[] {
    return this.directories.online();
  }

  isOnline(logDir: string): boolean {
    return this.host.isOnline(logDir);
  }

  /** Returns the ID of a log directory, or null if it has none. */
  directoryId(logDir: string): Uuid | null {
    return this.directories.get(logDir)?.id ?? null;
  }

  /**
   * Returns the total and usable bytes of a log directory's volume.
   *
   * @throws StorageError
   */
  space(logDir: string): { readonly totalBytes: number; readonly usableBytes: number } {
    return this.storage.space(logDir);
  }

  isLeftToCleaner(log: PartitionLog): boolean {
    if (log.isFuture) return false;
    return log.config.compact || this.#cleaner?.isCleaning(log) === true;
  }

  onStorageError(logDir: string, error: StorageError): void {
    this.host.onStorageError(logDir, error);
  }

  /** Applies retention and removes expired producers now. */
  async deleteExpired(): Promise<void> {
    await this.#maintenance?.deleteOldSegments();
    await this.#maintenance?.removeExpiredProducers();
  }

  /** Writes the checkpoints of all logs and directories now. */
  async checkpoint(): Promise<void> {
    await Promise.all(this.logs().map((log) => this.host.persistEpochs(log)));
    await Promise.all(this.onlineLogDirectories().map((directory) => directory.writeCheckpoints()));
  }

  /**
   * Shuts down cleanly: flushes all logs, writes the checkpoints, and marks the log directories so that the next start
   * needs no recovery.
   */
  async close(brokerEpoch = -1): Promise<void> {
    this.#maintenance?.stop();
    for (const monitor of this.#monitors) monitor.stop();
    await this.#cleaner?.stop();
    this.host.writer.flushStaged();
    await Promise.all(this.onlineLogDirectories().map((directory) => this.#closeDirectory(directory, brokerEpoch)));
    for (const directory of this.directories.all) directory.release();
    this.storage.close();
  }

  async #load(): Promise<void> {
    for (const [path, error] of this.#options.failedLogDirs ?? []) this.onStorageError(path, error);
    for (const directory of this.onlineLogDirectories())
      this.#partitionDirectories.onDirectory(directory, () => directory.open());

    const duplicates: PartitionLog[] = [];
    const loads = this.onlineLogDirectories().map(async (directory) => {
      try {
        duplicates.push(...(await this.#loadDirectory(directory)));
      } catch (error) {
        if (error instanceof StorageError) this.onStorageError(directory.path, error);
        else if (error instanceof CorruptDataError) {
          this.onStorageError(directory.path, new StorageError(error.file, 'CORRUPT', error.message, error));
        } else throw error;
      }
    });
    await Promise.all(loads);
    await this.moves.resolveLoaded(duplicates, this.#options.isAssigned ?? (() => true));

    // Rewrite the checkpoints after an unclean shutdown. If a log was truncated just before the crash, its checkpointed
    // recovery point may be too high, and new records below it would wrongly count as durable.
    const unclean = this.onlineLogDirectories().filter(({ wasClean }) => !wasClean);
    await Promise.all(unclean.map(({ path }) => this.#partitionDirectories.renewCheckpoints(path, this.logsIn(path))));
    if (this.onlineDirectories().length > 0) return;

    const reasons = this.host.failures.join('; ');
    const message = `All log directories are offline: ${reasons}`;
    throw new StorageError(this.#options.logDirs.join(','), 'OFFLINE', message);
  }

  /**
   * Loads a log directory. Returns the duplicates: the logs whose partition already has a log in another log directory.
   */
  async #loadDirectory(directory: LogDirectory): Promise<PartitionLog[]> {
    const { configFor, isStray, onProgress } = this.#options;
    await this.host.quarantine.load(directory.path);
    const found = await loadDirectory(this.host, directory, { configFor, onProgress });
    const strays = new Set(found.logs.filter((log) => isStray?.(log) === true));
    const duplicates: PartitionLog[] = [];
    for (const log of found.logs) {
      if (strays.has(log)) continue;
      const logs = log.isFuture ? this.#future : this.#current;
      if (logs.get(log.name) === undefined) logs.set(log.name, log);
      else duplicates.push(log);
    }

    // Set the strays aside last. Setting a log aside writes the checkpoints of all known logs, so the other logs must
    // be registered first.
    for (const log of strays) this.setAsideStray(log);
    directory.forgetClosed(new Set(Array.from(strays, ({ name }) => name)));
    for (const path of found.deleted) this.#partitionDirectories.removeLater(path, directory.path);
    return duplicates;
  }

  async #closeDirectory(directory: LogDirectory, brokerEpoch: number): Promise<void> {
    const { path } = directory;
    const onError = (error: unknown): void => {
      if (!(error instanceof StorageError)) throw error;
      this.onStorageError(path, error);
    };

    try {
      await this.#partitionDirectories.settled(this.logsIn(path));
      const close = (log: PartitionLog): Promise<void> => closePartitionLog(this.host, log).catch(onError);
      await Promise.all(await mapSliced(this.host.clock, this.logsIn(path), close));
      if (!this.isOnline(path)) return;
      await directory.writeCheckpoints();
      if (directory.wasClean || directory.isLoaded) await directory.markClean(brokerEpoch, this.logsIn(path));
    } catch (error) {
      onError(error);
    }
  }

  #abandonLogsIn(logDir: string): void {
    for (const log of this.logsIn(logDir)) {
      try {
        log.abandon();
      } catch (error) {
        // Even closing a file can fail on such a disk.
        if (!(error instanceof StorageError)) throw error;
      }
      if (log.isFuture) this.moves.forget(log);
      else this.#current.delete(log.name);
    }
    this.directories.get(logDir)?.release();
    this.#cleaner?.onLogDirFailure(logDir);
  }
}

function usageOf(logs: readonly PartitionLog[]): LogUsage {
  return { count: logs.length, sizeInBytes: logs.reduce((sum, { size }) => sum + size, 0) };
}
