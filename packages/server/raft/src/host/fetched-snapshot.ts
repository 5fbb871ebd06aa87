/**
 * The snapshot that is being fetched from the leader. It arrives in chunks of raw bytes, which need not end at batch
 * boundaries.
 */
import { assert } from '@skarab/base';
import type { OffsetAndEpoch } from '../core/offset-and-epoch.ts';
import type { SnapshotFiles, SnapshotFileWriter } from './snapshot-files.ts';

export class FetchedSnapshot {
  readonly #snapshots: SnapshotFiles;
  #writer: SnapshotFileWriter | null = null;

  constructor(snapshots: SnapshotFiles) {
    this.#snapshots = snapshots;
  }

  begin(id: OffsetAndEpoch): void {
    this.abort();
    this.#writer = this.#snapshots.create(id);
  }

  append(position: number, bytes: Uint8Array): void {
    assert(this.#writer?.sizeInBytes === position, 'chunks of a snapshot must be contiguous');
    this.#writer.append(bytes);
  }

  /**
   * Resolves once the snapshot is durable and has its final name.
   *
   * @throws StorageError if a disk operation fails.
   */
  async finish(): Promise<void> {
    const writer = this.#writer;
    this.#writer = null;
    await writer?.freeze();
  }

  abort(): void {
    this.#writer?.abort();
    this.#writer = null;
  }
}
