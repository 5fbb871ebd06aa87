/**
 * Keeps the checkpoints of a deleted log from being applied to a new log of the same name.
 *
 * Checkpoints identify logs only by name, and are written in the background. If a log is created while the checkpoints
 * still list its deleted predecessor, the new log gets a marker file. The marker is removed once the checkpoints have
 * been rewritten. After a crash, the checkpoints are ignored for a log that has the marker.
 */
import { StorageError } from '@skarab/base';
import { STALE_CHECKPOINTS_MARKER } from '../core/file-names.ts';
import type { PartitionLog } from '../core/partition-log.ts';
import type { LogHost } from './log-host.ts';

export class StaleCheckpoints {
  readonly #host: LogHost;
  /**
   * Maps each deleted log, by log directory and log name, to a promise. The promise resolves once the checkpoints no
   * longer list the deleted log, and the marker file of any new log with the same name has been removed.
   */
  readonly #pending = new Map<string, Promise<void>>();

  constructor(host: LogHost) {
    this.#host = host;
  }

  /** Called when a log has been removed. `rewritten` resolves once the checkpoints no longer contain that log. */
  onRemoved(log: PartitionLog, rewritten: Promise<void>): void {
    this.#track(log, rewritten);
  }

  /**
   * Marks a new log if the checkpoints may still describe its predecessor.
   *
   * @throws StorageError
   */
  onCreated(log: PartitionLog): void {
    const rewritten = this.#pending.get(keyOf(log));
    if (rewritten === undefined) return;
    this.#host.storage.replaceFile(markerOf(log.directory), new Uint8Array(0));
    this.#track(
      log,
      rewritten.then(() => this.unmark(log)),
    );
  }

  /** Resolves once the checkpoints on disk describe this log, and not a deleted log of the same name. */
  async settled(log: PartitionLog): Promise<void> {
    await this.#pending.get(keyOf(log));
  }

  /** Removes the marker of a log, if it has one. The checkpoints must have been written since the log was created. */
  async unmark(log: PartitionLog): Promise<void> {
    const host = this.#host;
    if (log.state.isClosed || !host.isOnline(log.logDir)) return;
    try {
      if (host.storage.delete(markerOf(log.directory))) await host.storage.syncDirectory(log.directory);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      host.onStorageError(log.logDir, error);
    }
  }

  #track(log: PartitionLog, work: Promise<void>): void {
    const key = keyOf(log);
    const tracked = work.finally(() => {
      if (this.#pending.get(key) === tracked) this.#pending.delete(key);
    });
    this.#pending.set(key, tracked);
  }
}

export function markerOf(partitionDirectory: string): string {
  return `${partitionDirectory}/${STALE_CHECKPOINTS_MARKER}`;
}

function keyOf({ logDir, name }: PartitionLog): string {
  return `${logDir}/${name}`;
}
