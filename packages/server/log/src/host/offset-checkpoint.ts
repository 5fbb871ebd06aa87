import { deferring, parentOf, type Storage } from '@skarab/storage';
import { decodeOffsets, encodeOffsets, type PartitionOffset } from '../core/checkpoint-text.ts';

export class OffsetCheckpoint {
  readonly path: string;
  readonly #storage: Storage;
  readonly #current: () => readonly PartitionOffset[] | null;
  #written: Uint8Array | null = null;
  /** The promise of the write that is running, or else of the last finished write. */
  #writing = Promise.resolve();
  #isWriting = false;
  #isWanted = false;

  /**
   * `current` returns the entries to write, or null once the log directory has failed; the file then stays unchanged.
   */
  constructor(storage: Storage, path: string, current: () => readonly PartitionOffset[] | null) {
    this.#storage = storage;
    this.path = path;
    this.#current = current;
  }

  /**
   * Reads the file; the keys are `<topic>-<partition>`. Returns an empty map if it is missing.
   *
   * @throws CorruptDataError
   * @throws StorageError
   */
  read(): Map<string, PartitionOffset> {
    return decodeOffsets(this.#storage.readFile(this.path), this.path);
  }

  /**
   * Writes the checkpoint. Resolves once the file contains the entries as of this call, or newer ones.
   *
   * @throws StorageError
   */
  write(): Promise<void> {
    this.#isWanted = true;
    if (!this.#isWriting) this.#writing = this.#run();
    return this.#writing;
  }

  /** Like `write`, but also if the entries have not changed. */
  rewrite(): Promise<void> {
    this.#written = null;
    return this.write();
  }

  async #run(): Promise<void> {
    this.#isWriting = true;
    try {
      while (this.#isWanted) {
        this.#isWanted = false;
        const offsets = this.#current();
        if (offsets === null) continue;
        const bytes = encodeOffsets(offsets);
        if (this.#written !== null && Buffer.compare(bytes, this.#written) === 0) continue;
        this.#written = null;
        await deferring(this.#storage, parentOf(this.path), () => this.#storage.replaceFileDurably(this.path, bytes));
        this.#written = bytes;
      }
    } finally {
      this.#isWriting = false;
    }
  }
}
