/**
 * The producer snapshot files of one log. A snapshot is taken when a segment begins and when the log is closed, so that
 * loading need not read all batches.
 *
 * Source: org.apache.kafka.storage.internals.log.ProducerStateManager (the part about files).
 */
import { CorruptDataError, type Logger } from '@skarab/base';
import type { Storage } from '@skarab/storage';
import { DELETED_SUFFIX, offsetOfFileName, SNAPSHOT_SUFFIX, segmentFileName } from './file-names.ts';
import { decodeSnapshot, encodeSnapshot } from './producer-snapshot.ts';
import { isExpired, type ProducerState } from './producer-state.ts';
import { isIntact } from './unless-corrupt.ts';

export class ProducerSnapshots {
  readonly #storage: Storage;
  readonly #logger: Logger;
  #directory: string;
  /** Offsets of the existing snapshots, ascending. */
  #offsets: number[];
  /** The offset of the newest snapshot that was taken or loaded. A new snapshot is taken only at a later offset. */
  #lastSnapshotOffset = 0;
  /** Offsets of the snapshots that were written but not synced yet. Only flushes of a tiered log clear this set. */
  readonly unsynced = new Set<number>();

  constructor(storage: Storage, logger: Logger, directory: string, fileNames: readonly string[]) {
    this.#storage = storage;
    this.#logger = logger;
    this.#directory = directory;
    this.#offsets = fileNames
      .filter((name) => name.endsWith(SNAPSHOT_SUFFIX))
      .map(offsetOfFileName)
      .filter((offset) => offset !== null)
      .sort((a, b) => a - b);
  }

  get offsets(): readonly number[] {
    return this.#offsets;
  }

  get latestOffset(): number | null {
    return this.#offsets.at(-1) ?? null;
  }

  /** Updates the path after the partition directory was renamed. */
  relocate(directory: string): void {
    this.#directory = directory;
  }

  /**
   * Writes a snapshot of the producer state at its end offset, and returns the path of the new file. Returns null if
   * that snapshot already exists.
   */
  take(state: ProducerState): string | null {
    const offset = state.mapEndOffset;
    if (offset <= this.#lastSnapshotOffset) return null;
    return this.put(offset, encodeSnapshot(state.producers.values()));
  }

  /** Returns the bytes of the snapshot at `offset`; null if there is none, or it is damaged. */
  readIntact(offset: number): Uint8Array | null {
    const path = this.pathOf(offset);
    const bytes = this.#offsets.includes(offset) ? this.#storage.readFile(path) : null;
    return bytes !== null && isIntact(() => decodeSnapshot(bytes, path)) ? bytes : null;
  }

  /** Writes the bytes of a snapshot as of `offset`; returns the path of the file. */
  put(offset: number, bytes: Uint8Array): string {
    const path = this.pathOf(offset);
    this.#storage.replaceFile(path, bytes);
    if (this.latestOffset === null || this.latestOffset < offset) this.#offsets.push(offset);
    else if (!this.#offsets.includes(offset)) this.#offsets = [...this.#offsets, offset].sort((a, b) => a - b);
    this.#lastSnapshotOffset = Math.max(this.#lastSnapshotOffset, offset);
    this.unsynced.add(offset);
    return path;
  }

  /**
   * Loads the newest readable snapshot into an empty state. If no snapshot is readable, the state begins at
   * `logStartOffset`.
   */
  loadLatest(state: ProducerState, logStartOffset: number, nowMs: number, expirationMs: number): void {
    for (let offset = this.latestOffset; offset !== null; offset = this.latestOffset) {
      const path = this.pathOf(offset);
      try {
        const bytes = this.#storage.readFile(path) ?? new Uint8Array(0);
        for (const entry of decodeSnapshot(bytes, path)) {
          if (!isExpired(entry, nowMs, expirationMs)) state.load(entry);
        }
        state.mapEndOffset = offset;
        this.#lastSnapshotOffset = offset;
        return;
      } catch (error) {
        if (!(error instanceof CorruptDataError)) throw error;
        this.#logger.warn({ file: path, error: error.message }, 'removing unreadable producer snapshot');
        this.delete(offset);
      }
    }

    state.mapEndOffset = logStartOffset;
    this.#lastSnapshotOffset = logStartOffset;
  }

  /** Call this after the log start offset has advanced. */
  onLogStartOffset(logStartOffset: number): void {
    this.#lastSnapshotOffset = this.latestOffset ?? logStartOffset;
  }

  /** Deletes the snapshots outside (logStartOffset, logEndOffset]. */
  deleteOutside(logStartOffset: number, logEndOffset: number): void {
    for (const offset of [...this.#offsets]) {
      if (offset > logEndOffset || offset <= logStartOffset) this.delete(offset);
    }
  }

  deleteAll(): void {
    for (const offset of [...this.#offsets]) this.delete(offset);
    this.#lastSnapshotOffset = 0;
  }

  /**
   * Deletes the snapshots whose offset is not the base offset of a segment. The newest such snapshot is kept if it lies
   * after the last segment's base offset.
   */
  deleteStray(segmentBaseOffsets: readonly number[]): void {
    const bases = new Set(segmentBaseOffsets);
    const lastBase = segmentBaseOffsets.at(-1) ?? -1;
    const strays = this.#offsets.filter((offset) => !bases.has(offset));
    const kept = strays.at(-1);
    for (const offset of strays) {
      if (offset !== kept || offset < lastBase) this.delete(offset);
    }
  }

  delete(offset: number): void {
    this.#forget(offset);
    this.#storage.delete(this.pathOf(offset));
  }

  /** Renames the snapshot at `offset` to `.deleted`; returns the path to be deleted later, or null if there is none. */
  markDeleted(offset: number): string | null {
    if (!this.#offsets.includes(offset)) return null;
    this.#forget(offset);
    const path = this.pathOf(offset);
    if (this.#storage.status(path) === null) return null;
    this.#storage.rename(path, `${path}${DELETED_SUFFIX}`);
    return `${path}${DELETED_SUFFIX}`;
  }

  pathOf(offset: number): string {
    return `${this.#directory}/${segmentFileName(offset, SNAPSHOT_SUFFIX)}`;
  }

  #forget(offset: number): void {
    this.unsynced.delete(offset);
    this.#offsets = this.#offsets.filter((other) => other !== offset);
  }
}
