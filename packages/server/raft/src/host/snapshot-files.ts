/**
 * The snapshot files in the directory of the metadata log.
 *
 * A snapshot is written under a temporary name and renamed once it is durable. It is renamed again before it is
 * deleted. So after a crash, a file with a snapshot's final name is always complete.
 * Source: org.apache.kafka.snapshot.FileRawSnapshotWriter, Snapshots, KafkaRaftLog.
 */
import { CorruptDataError, type Random, UnknownFormatError } from '@skarab/base';
import { iterateBatches, type RecordBatch } from '@skarab/records';
import type { Storage, StorageFile } from '@skarab/storage';
import { type CommittedBatch, committedBatch } from '../core/committed-batch.ts';
import { controlMessages, type LocatedControlMessage } from '../core/control-message.ts';
import {
  compareOffsetAndEpoch,
  DELETED_SUFFIX,
  type OffsetAndEpoch,
  PARTIAL_SUFFIX,
  parseSnapshotFileName,
  SNAPSHOT_SUFFIX,
  snapshotName,
} from '../core/offset-and-epoch.ts';

/** Bytes read at a time. */
const READ_SIZE = 1024 * 1024;

/**
 * The remedy that error messages suggest. A voter that has lost committed records or its vote must not rejoin under the
 * same replica key, because the quorum relies on each voter to keep its records and its vote.
 */
const REFORMAT = 'reformat this node; a voter must first be removed from the quorum, and added back afterwards';

export interface SnapshotFileWriter {
  append(bytes: Uint8Array): void;
  readonly sizeInBytes: number;
  /** Makes the snapshot durable and renames it to its final name. */
  freeze(): Promise<void>;
  /** Deletes the unfinished file. */
  abort(): void;
}

export class SnapshotFiles {
  readonly #storage: Storage;
  readonly #directory: string;
  readonly #random: Random;
  #ids: OffsetAndEpoch[] = [];

  constructor(storage: Storage, directory: string, random: Random) {
    this.#storage = storage;
    this.#directory = directory;
    this.#random = random;
  }

  /**
   * Lists the finished snapshots, and deletes unfinished snapshots and those that end before the log starts.
   *
   * @throws CorruptDataError if the snapshot that must precede the log is missing.
   */
  recover(logStartOffset: number): void {
    this.#ids = [];
    const obsolete: string[] = [];
    for (const { name } of this.#storage.list(this.#directory)) {
      const parsed = parseSnapshotFileName(name);
      if (parsed === null) continue;
      if (parsed.state === 'finished' && parsed.id.offset >= logStartOffset) this.#ids.push(parsed.id);
      else obsolete.push(name);
    }

    this.#ids.sort(compareOffsetAndEpoch);
    if (logStartOffset > 0 && this.#ids.length === 0) {
      throw new CorruptDataError(
        `The metadata log starts at ${logStartOffset}, but no snapshot covers the offsets before it`,
        {
          file: this.#directory,
        },
      );
    }

    for (const name of obsolete) this.#storage.delete(`${this.#directory}/${name}`);
  }

  /** The oldest snapshot; it covers everything before the log's start. */
  get earliest(): OffsetAndEpoch | null {
    return this.#ids[0] ?? null;
  }

  /** Finished snapshots, oldest first. */
  get ids(): readonly OffsetAndEpoch[] {
    return this.#ids;
  }

  get latest(): OffsetAndEpoch | null {
    return this.#ids.at(-1) ?? null;
  }

  has(id: OffsetAndEpoch): boolean {
    return this.#ids.some((known) => compareOffsetAndEpoch(known, id) === 0);
  }

  sizeOf(id: OffsetAndEpoch): number {
    return this.#storage.status(this.#path(id))?.size ?? 0;
  }

  /** Reads up to `maxBytes` of a snapshot from `position`. Returns fewer bytes at the end of the file. */
  read(id: OffsetAndEpoch, position: number, maxBytes: number): Uint8Array {
    const chunk = new Uint8Array(Math.max(0, Math.min(maxBytes, this.sizeOf(id) - position)));
    const size = this.#storage.file(this.#path(id)).read(chunk, position);
    return chunk.subarray(0, size);
  }

  /**
   * Returns the append time of the last log record that the snapshot covers, in milliseconds.
   *
   * @throws CorruptDataError if the snapshot is damaged.
   */
  timestampOf(id: OffsetAndEpoch): number {
    for (const { message } of this.controlMessages(id)) {
      if (message.type === 'SnapshotHeader') return message.lastContainedLogTimestampMs;
      break;
    }
    const path = this.#path(id);
    throw corruptFile(path, new CorruptDataError('missing snapshot header'));
  }

  /**
   * Returns the batches of a snapshot, in the same form as the log's committed batches. The file is read in chunks.
   *
   * @throws CorruptDataError if the snapshot is damaged.
   */
  batches(id: OffsetAndEpoch): Generator<CommittedBatch> {
    return withFileContext(this.#path(id), this.#read(id).map(committedBatch));
  }

  /**
   * Returns the control records of a snapshot.
   *
   * @throws CorruptDataError if the snapshot is damaged.
   */
  controlMessages(id: OffsetAndEpoch): Generator<LocatedControlMessage> {
    return withFileContext(this.#path(id), this.#read(id).flatMap(messagesOf));
  }

  /**
   * Reads a whole snapshot to validate it.
   *
   * @throws CorruptDataError if the snapshot is damaged.
   */
  check(id: OffsetAndEpoch): void {
    this.#read(id).forEach(() => {});
  }

  #read(id: OffsetAndEpoch): Generator<RecordBatch> {
    return readBatches(this.#storage.file(this.#path(id)));
  }

  /** Starts writing a snapshot. */
  create(id: OffsetAndEpoch): SnapshotFileWriter {
    this.#storage.makeDirectory(this.#directory);
    const partial = `${this.#directory}/${snapshotName(id)}-${this.#random.int(2 ** 31)}${PARTIAL_SUFFIX}`;
    const file = this.#storage.file(partial);
    let size = 0;

    return {
      append: (bytes) => {
        file.write([bytes], size);
        size += bytes.length;
      },
      get sizeInBytes() {
        return size;
      },
      freeze: async () => {
        await file.sync();
        file.close();
        this.#storage.rename(partial, this.#path(id));
        await this.#storage.syncDirectory(this.#directory);
        if (!this.has(id)) this.#ids = [...this.#ids, id].sort(compareOffsetAndEpoch);
      },
      abort: () => file.delete(),
    };
  }

  /**
   * Removes the snapshots before `id` from the list. Returns a function that deletes their files. Call that function
   * once nobody reads the files any more.
   */
  forgetBefore(id: OffsetAndEpoch): () => void {
    return this.#forget((known) => compareOffsetAndEpoch(known, id) < 0);
  }

  /** Deletes a snapshot, because it is corrupt or the log has moved past it. */
  remove(id: OffsetAndEpoch): void {
    this.#forget((known) => compareOffsetAndEpoch(known, id) === 0)();
  }

  /** Deletes all snapshots except `id`. */
  keepOnly(id: OffsetAndEpoch): void {
    this.#forget((known) => compareOffsetAndEpoch(known, id) !== 0)();
  }

  #forget(isOld: (known: OffsetAndEpoch) => boolean): () => void {
    const old = this.#ids.filter(isOld);
    this.#ids = this.#ids.filter((known) => !isOld(known));
    const marked = old.map((known) => {
      const path = `${this.#directory}/${snapshotName(known)}${DELETED_SUFFIX}`;
      this.#storage.rename(this.#path(known), path);
      return path;
    });
    return () => {
      for (const path of marked) this.#storage.delete(path);
    };
  }

  #path(id: OffsetAndEpoch): string {
    return `${this.#directory}/${snapshotName(id)}${SNAPSHOT_SUFFIX}`;
  }
}

/** Returns the control records of a batch; none for a batch of data records. */
export function messagesOf(batch: RecordBatch): Iterable<LocatedControlMessage> {
  return batch.isControlBatch ? controlMessages(batch) : [];
}

/**
 * Yields `items`, which are read from the file at `path`. If reading throws a `CorruptDataError`, adds the path and a
 * suggested remedy to its message.
 */
export function* withFileContext<T>(path: string, items: Iterable<T>, remedy = REFORMAT): Generator<T> {
  try {
    yield* items;
  } catch (error) {
    throw error instanceof CorruptDataError ? corruptFile(path, error, remedy) : error;
  }
}

/** Returns an error that contains the path, the cause and a remedy. */
export function corruptFile(file: string, cause: CorruptDataError, remedy = REFORMAT): CorruptDataError {
  // The remedies for damage would destroy a file that newer software has written.
  if (cause instanceof UnknownFormatError)
    return new UnknownFormatError(`${cause.message} in ${file}`, { file, cause });
  const message = `${file} is corrupt (${cause.message}): restore it from a backup, or ${remedy}`;
  return new CorruptDataError(message, { file, position: cause.position, cause });
}

/**
 * Reads the batches of a file in chunks.
 *
 * @throws CorruptDataError if the file is damaged.
 */
export function* readBatches(file: StorageFile): Generator<RecordBatch> {
  const size = file.size();
  let position = 0;
  let wanted = READ_SIZE;

  while (position < size) {
    const chunk = new Uint8Array(Math.min(wanted, size - position));
    file.read(chunk, position);
    let consumed = 0;
    for (const batch of iterateBatches(chunk)) {
      batch.ensureValid();
      yield batch;
      consumed += batch.sizeInBytes;
    }

    if (consumed === 0 && position + chunk.length === size) {
      throw new CorruptDataError('truncated last batch', { file: file.path, position });
    }

    wanted = consumed === 0 ? wanted * 2 : READ_SIZE;
    position += consumed;
  }
}
