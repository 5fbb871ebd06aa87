/**
 * Creates, renames and deletes partition directories, and writes the checkpoints that refer to them.
 *
 * Source: kafka.log.LogManager (getOrCreateLog, asyncDelete).
 */
import { assert, StorageError, type TopicPartition } from '@skarab/base';
import { baseName, deferring } from '@skarab/storage';
import { transientDirectoryName } from '../core/file-names.ts';
import type { PartitionLog } from '../core/partition-log.ts';
import type { LogDirectories } from './log-directories.ts';
import type { LogDirectory } from './log-directory.ts';
import type { LogHost } from './log-host.ts';
import type { CreateLogOptions, LogManagerOptions } from './log-manager-options.ts';
import { openPartitionLogNow } from './open-log.ts';
import { StaleCheckpoints } from './stale-checkpoints.ts';

const FILE_DELETE_DELAY_MS = 60_000;

interface PartitionDirectoriesDependencies {
  readonly host: LogHost;
  readonly directories: LogDirectories;
  readonly options: Pick<LogManagerOptions, 'configFor' | 'fileDeleteDelayMs'>;
  /** Number of logs in a log directory. */
  readonly countIn: (logDir: string) => number;
}

export class PartitionDirectories {
  readonly #deps: PartitionDirectoriesDependencies;
  readonly #stale: StaleCheckpoints;
  /**
   * True while logs are being loaded. A storage failure then takes its log directory offline, but is not thrown to the
   * caller.
   */
  isLoading = true;
  /** See `LogManager.whenDirectoriesChanged`. */
  changing: Promise<void> | undefined;

  constructor(deps: PartitionDirectoriesDependencies) {
    this.#deps = deps;
    this.#stale = new StaleCheckpoints(deps.host);
  }

  /**
   * Creates a log in a new partition directory called `name`.
   *
   * @throws StorageError if a file operation fails.
   * @throws StorageError if an offline log directory may already contain the log.
   */
  create(topicPartition: TopicPartition, name: string, options: CreateLogOptions): PartitionLog {
    const { host, directories, countIn, options: settings } = this.#deps;
    const offline = directories.firstOffline();
    if (options.isNew !== true && offline !== undefined) {
      throw new StorageError(
        offline.path,
        'OFFLINE',
        `Can not create log for ${name} because log directory ${offline.path} is offline`,
      );
    }

    const assigned = options.directory ? directories.find(options.directory) : undefined;
    const loadOf = (path: string): number => (host.spaceOf(path).isFull ? Number.POSITIVE_INFINITY : countIn(path));
    const directory = directories.takePreferred(name) ?? assigned ?? directories.emptiest(loadOf);
    return this.onDirectory(directory, () => {
      directory.checkMounted();
      const path = `${directory.path}/${name}`;
      const log = this.#defer(directory.path, () =>
        openPartitionLogNow(host, path, {
          config: settings.configFor(topicPartition.topic),
          topicId: options.topicId ?? null,
          allowsBackgroundWrites: true,
        }),
      );
      this.#stale.onCreated(log);
      return log;
    })!;
  }

  /** Returns a unique directory name: `<topic>-<partition>.<unique>-<kind>`. */
  transientName(topicPartition: TopicPartition, kind: 'future' | 'stray' | 'delete'): string {
    return transientDirectoryName(topicPartition, kind, this.#deps.host.random);
  }

  /**
   * Renames a partition directory within its log directory.
   *
   * @throws StorageError
   */
  rename(log: PartitionLog, name: string): void {
    const { logDir, directory } = log;
    const { host } = this.#deps;
    try {
      host.storage.rename(directory, `${logDir}/${name}`);
    } catch (error) {
      if (error instanceof StorageError) host.onStorageError(logDir, error);
      throw error;
    }
    log.relocate(`${logDir}/${name}`);
    assert(baseName(log.directory) === name, 'log was not relocated');
  }

  /**
   * Closes a log and schedules the deletion of its directory.
   *
   * @throws StorageError
   */
  delete(log: PartitionLog): void {
    const { host } = this.#deps;
    if (!host.isOnline(log.logDir)) return;
    this.#defer(log.logDir, () => this.rename(log, this.transientName(log.topicPartition, 'delete')));
    log.abandon();
    this.forget(log);
    this.removeLater(log.directory, log.logDir);
  }

  /**
   * Closes a log and renames its directory, so that it is kept but not served.
   *
   * @throws StorageError
   */
  quarantine(log: PartitionLog, reason: string): void {
    this.rename(log, this.transientName(log.topicPartition, 'stray'));
    log.abandon();
    this.forget(log);
    this.#deps.host.quarantine.add(log.directory, reason);
  }

  /** Rewrites the checkpoints without this log. The caller must already have unregistered the log. */
  forget(log: PartitionLog): void {
    this.#stale.onRemoved(log, this.writeCheckpoints(log.logDir));
  }

  /** Resolves once the checkpoints on disk describe these logs, and not deleted logs of the same names. */
  async settled(logs: readonly PartitionLog[]): Promise<void> {
    await Promise.all(logs.map((log) => this.#stale.settled(log)));
  }

  /** Writes the checkpoints after an unclean shutdown. From then on, they describe the logs that were loaded. */
  async renewCheckpoints(logDir: string, logs: readonly PartitionLog[]): Promise<void> {
    await this.writeCheckpoints(logDir);
    await Promise.all(logs.map((log) => this.#stale.unmark(log)));
  }

  /** Deletes a partition directory after `log.segment.delete.delay.ms`. The delay lets running reads finish. */
  removeLater(directory: string, logDir: string): void {
    const { host, options } = this.#deps;
    host.deleteLater(logDir, options.fileDeleteDelayMs?.() ?? FILE_DELETE_DELAY_MS, () =>
      host.remove([directory], logDir),
    );
  }

  /** Writes the checkpoints of a log directory, which goes offline if that fails. */
  writeCheckpoints(logDir: string): Promise<void> {
    return this.#write(logDir, (directory) => directory.writeCheckpoints());
  }

  /** Resolves once the log start offset is durable, or once the log directory has failed. */
  async persistStart(log: PartitionLog): Promise<void> {
    await Promise.all([
      this.#write(log.logDir, (directory) => directory.logStartOffsets.write()),
      this.#deps.host.persistEpochs(log),
    ]);
    await this.#stale.settled(log);
  }

  /**
   * Runs an operation on a log directory. If the operation fails, the directory goes offline.
   *
   * @throws StorageError if the operation fails. While logs are being loaded, this method returns undefined instead.
   */
  onDirectory<Result>({ path }: LogDirectory, run: () => Result): Result | undefined {
    try {
      return run();
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      this.#deps.host.onStorageError(path, error);
      if (!this.isLoading) throw error;
      return undefined;
    }
  }

  /** Makes changes without waiting for the disk. If one of them fails later, the log directory goes offline. */
  #defer<Result>(logDir: string, change: () => Result): Result {
    const { host } = this.#deps;
    const result = deferring(host.storage, logDir, change);
    const changing: Promise<void> | undefined = host.storage
      .whenCaughtUp?.(logDir)
      ?.catch((error: StorageError) => host.onStorageError(logDir, error))
      .then(() => {
        if (this.changing === changing) this.changing = undefined;
      });
    this.changing = changing;
    return result;
  }

  async #write(logDir: string, write: (directory: LogDirectory) => Promise<void>): Promise<void> {
    const directory = this.#deps.directories.get(logDir);
    try {
      if (directory !== undefined) await write(directory);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      this.#deps.host.onStorageError(logDir, error);
    }
  }
}
