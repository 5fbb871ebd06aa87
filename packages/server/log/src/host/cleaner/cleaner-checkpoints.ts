/**
 * The offset up to which each log is clean, in `cleaner-offset-checkpoint` of every log directory.
 *
 * A compacted log gets an entry when the cleaner first assesses it. The log keeps the entry even if its topic is no
 * longer compacted, because the entry tells recovery that offsets may be missing in the log. The files are written in
 * the background from the values in memory. If an entry is lost, the log is cleaned from its start again.
 * Source: org.apache.kafka.storage.internals.log.LogCleanerManager (updateCheckpoints).
 */

import { CorruptDataError, StorageError, type TopicPartition } from '@skarab/base';
import type { PartitionOffset } from '../../core/checkpoint-text.ts';
import { CLEANER_OFFSET_CHECKPOINT, logDirectoryName } from '../../core/file-names.ts';
import type { LogEnvironment } from '../../core/log-environment.ts';
import type { PartitionLog } from '../../core/partition-log.ts';
import { OffsetCheckpoint } from '../offset-checkpoint.ts';

type CleanerCheckpointsOwner = Pick<LogEnvironment, 'logger' | 'storage' | 'onStorageError'>;

interface Directory {
  readonly file: OffsetCheckpoint;
  /** By `<topic>-<partition>`. */
  readonly offsets: Map<string, PartitionOffset>;
  /** Resolves when the most recently requested write of the checkpoint file has finished. */
  written: Promise<void>;
}

export class CleanerCheckpoints {
  readonly #owner: CleanerCheckpointsOwner;
  readonly #directories = new Map<string, Directory>();

  /** Reads the checkpoints of these log directories. An unreadable one counts as empty. */
  constructor(owner: CleanerCheckpointsOwner, logDirs: readonly string[]) {
    this.#owner = owner;
    for (const logDir of logDirs) this.#open(logDir);
  }

  /** Returns the first offset of a log that is not clean; null if the log was never compacted. */
  get(log: PartitionLog): number | null {
    return this.#directories.get(log.logDir)?.offsets.get(log.name)?.offset ?? null;
  }

  set(log: PartitionLog, offset: number): void {
    this.#update(log.logDir, (offsets) => offsets.set(log.name, { ...log.topicPartition, offset }));
  }

  /** Lowers the log's checkpoint to `offset` if the checkpoint is greater. */
  cap(log: PartitionLog, offset: number): void {
    if ((this.get(log) ?? 0) > offset) this.set(log, offset);
  }

  remove(topicPartition: TopicPartition, logDir: string): void {
    const name = logDirectoryName(topicPartition);
    if (this.#directories.get(logDir)?.offsets.has(name) !== true) return;
    this.#update(logDir, (offsets) => offsets.delete(name));
  }

  /** Moves a log's checkpoint entry from the file of one log directory to that of another. */
  move(topicPartition: TopicPartition, fromLogDir: string, toLogDir: string): void {
    const name = logDirectoryName(topicPartition);
    const entry = this.#directories.get(fromLogDir)?.offsets.get(name);
    if (entry === undefined) return;
    this.remove(topicPartition, fromLogDir);
    this.#update(toLogDir, (offsets) => offsets.set(name, entry));
  }

  /** Drops the entries of a log directory that is offline. */
  forget(logDir: string): void {
    this.#directories.delete(logDir);
  }

  /** Keeps only the entries of the given logs, and removes all others. */
  retain(logs: Iterable<PartitionLog>): void {
    const known = new Set([...logs].map((log) => `${log.logDir}/${log.name}`));
    for (const [logDir, { offsets }] of this.#directories) {
      const gone = [...offsets.keys()].filter((name) => !known.has(`${logDir}/${name}`));
      for (const name of gone) this.#update(logDir, () => offsets.delete(name));
    }
  }

  /** Resolves once all requested writes of the checkpoint files have finished or failed. */
  async settled(): Promise<void> {
    await Promise.all([...this.#directories.values()].map(({ written }) => written));
  }

  #open(logDir: string): void {
    const path = `${logDir}/${CLEANER_OFFSET_CHECKPOINT}`;
    const { storage, logger } = this.#owner;
    const file = new OffsetCheckpoint(storage, path, () => {
      const known = this.#directories.get(logDir);
      return known === undefined ? null : [...known.offsets.values()];
    });
    let offsets = new Map<string, PartitionOffset>();
    try {
      offsets = file.read();
    } catch (error) {
      if (error instanceof StorageError) this.#owner.onStorageError(logDir, error);
      else if (error instanceof CorruptDataError) {
        logger.warn({ file: path, error: error.message }, 'ignoring unreadable checkpoint');
      } else throw error;
    }
    this.#directories.set(logDir, { file, offsets, written: Promise.resolve() });
  }

  #update(logDir: string, change: (offsets: Map<string, PartitionOffset>) => void): void {
    const directory = this.#directories.get(logDir);
    if (directory === undefined) return;
    change(directory.offsets);
    directory.written = this.#write(logDir, directory.file);
  }

  async #write(logDir: string, file: OffsetCheckpoint): Promise<void> {
    try {
      await file.write();
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      if (this.#directories.get(logDir)?.file === file) this.#owner.onStorageError(logDir, error);
    }
  }
}
