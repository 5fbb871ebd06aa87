/**
 * Manages the log directories in `log.dirs`. It tracks their state and their IDs, and chooses the directory for each
 * new log.
 */
import { StorageError, type TopicPartition, type Uuid } from '@skarab/base';
import { logDirectoryName } from '../core/file-names.ts';
import type { LogDirectory } from './log-directory.ts';

export interface LogDirectoryDescription {
  readonly path: string;
  readonly id: Uuid | null;
  readonly isOnline: boolean;
}

/**
 * The maximum number of remembered directory preferences. Beyond it, the oldest preference is dropped, because its log
 * may never be created.
 */
const MAX_PREFERENCES = 10_000;

export class LogDirectories {
  readonly all: readonly LogDirectory[];
  readonly #isOnline: (path: string) => boolean;
  #cordoned: ReadonlySet<string> = new Set();
  /** The preferred log directory for each log that does not exist yet, by log name. */
  readonly #preferred = new Map<string, string>();

  constructor(all: readonly LogDirectory[], isOnline: (path: string) => boolean) {
    this.all = all;
    this.#isOnline = isOnline;
  }

  online(): LogDirectory[] {
    return this.all.filter(({ path }) => this.#isOnline(path));
  }

  /** The first log directory that is offline. */
  firstOffline(): LogDirectory | undefined {
    return this.all.find(({ path }) => !this.#isOnline(path));
  }

  get(path: string): LogDirectory | undefined {
    return this.all.find((directory) => directory.path === path);
  }

  /** Returns the online log directory with this path or ID. */
  find(directory: Uuid | string): LogDirectory | undefined {
    return this.online().find(({ path, id }) => path === directory || id === directory);
  }

  describe(): LogDirectoryDescription[] {
    return this.all.map(({ path, id }) => ({ path, id, isOnline: this.#isOnline(path) }));
  }

  /**
   * Returns the IDs of the online or of the offline log directories. The ID of an offline directory is known only if it
   * was read before the directory failed.
   */
  ids(which: 'online' | 'offline'): Uuid[] {
    const isOnline = which === 'online';
    return this.all.flatMap(({ path, id }) => (id !== null && this.#isOnline(path) === isOnline ? [id] : []));
  }

  /** Excludes these log directories from receiving new logs, unless no other directory is available. */
  cordon(paths: readonly string[]): void {
    this.#cordoned = new Set(paths);
  }

  /**
   * Remembers the preferred log directory for a log that does not exist on this broker yet (KIP-113). The preference is
   * lost on restart.
   */
  prefer(topicPartition: TopicPartition, path: string): void {
    this.#preferred.set(logDirectoryName(topicPartition), path);
    if (this.#preferred.size > MAX_PREFERENCES) this.#preferred.delete(this.#preferred.keys().next().value!);
  }

  /**
   * Returns the preferred log directory of a new log if that directory still accepts logs, and forgets the preference.
   */
  takePreferred(name: string): LogDirectory | undefined {
    const path = this.#preferred.get(name);
    this.#preferred.delete(name);
    return path === undefined || this.#cordoned.has(path) ? undefined : this.find(path);
  }

  /**
   * Returns the log directory with the fewest logs. A cordoned directory is chosen only if all directories are
   * cordoned.
   *
   * @throws StorageError
   */
  emptiest(countIn: (path: string) => number): LogDirectory {
    const online = this.online();
    const open = online.filter(({ path }) => !this.#cordoned.has(path));
    const candidates = open.length > 0 ? open : online.slice(0, 1);
    if (candidates.length === 0) throw new StorageError('', 'OFFLINE', 'No log directories available');
    return candidates.reduce((a, b) => (countIn(b.path) < countIn(a.path) ? b : a));
  }

  /**
   * Returns a function that looks up the offset up to which a log was both committed and durable in the previous
   * process. The function uses the high watermark and recovery point checkpoints, and returns 0 if the offset is
   * unknown.
   *
   * Call this method only once, because it releases the checkpoints from memory.
   */
  takeCommittedOffsets(): (topicPartition: TopicPartition) => number {
    const lookups = this.online().flatMap(({ closedOffsets }) => closedOffsets ?? []);
    for (const directory of this.all) directory.closedOffsets = undefined;
    return (topicPartition) =>
      lookups.reduce((highest, offsetsOf) => {
        const { recoveryPoint, highWatermark } = offsetsOf(logDirectoryName(topicPartition));
        return Math.max(highest, Math.min(recoveryPoint, highWatermark));
      }, 0);
  }

  /**
   * The broker epoch that the last clean shutdown recorded. Null unless all log directories recorded the same epoch.
   */
  get previousBrokerEpoch(): number | null {
    const epochs = this.all.map(({ path, previousBrokerEpoch }) => (this.#isOnline(path) ? previousBrokerEpoch : null));
    return epochs.every((epoch) => epoch === epochs[0]) ? (epochs[0] ?? null) : null;
  }
}
