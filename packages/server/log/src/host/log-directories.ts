/**
 * The log directories of `log.dirs`: their state, their IDs, and the selection of one for a new log.
 */
import { StorageError, type Uuid } from '@skarab/base';
import type { LogDirectory } from './log-directory.ts';

export interface LogDirectoryDescription {
  readonly path: string;
  readonly id: Uuid | null;
  readonly isOnline: boolean;
}

export class LogDirectories {
  readonly all: readonly LogDirectory[];
  readonly #isOnline: (path: string) => boolean;
  #cordoned: ReadonlySet<string> = new Set();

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

  /** Returns the known IDs of the online or offline log directories; the latter if they were read before the failure. */
  ids(which: 'online' | 'offline'): Uuid[] {
    const isOnline = which === 'online';
    return this.all.flatMap(({ path, id }) => (id !== null && this.#isOnline(path) === isOnline ? [id] : []));
  }

  /** Excludes these log directories from new logs, unless there are no others. */
  cordon(paths: readonly string[]): void {
    this.#cordoned = new Set(paths);
  }

  /** Returns the log directory with the fewest logs; a cordoned one only if there is no other. Errors: `StorageError`. */
  emptiest(countIn: (path: string) => number): LogDirectory {
    const online = this.online();
    const open = online.filter(({ path }) => !this.#cordoned.has(path));
    const candidates = open.length > 0 ? open : online.slice(0, 1);
    if (candidates.length === 0) throw new StorageError('', 'OFFLINE', 'No log directories available');
    return candidates.reduce((a, b) => (countIn(b.path) < countIn(a.path) ? b : a));
  }

  /** The broker epoch of the last clean shutdown if all log directories have the same one, otherwise null. */
  get previousBrokerEpoch(): number | null {
    const epochs = this.all.map(({ path, previousBrokerEpoch }) => (this.#isOnline(path) ? previousBrokerEpoch : null));
    return epochs.every((epoch) => epoch === epochs[0]) ? (epochs[0] ?? null) : null;
  }
}
