import { Buffer } from 'node:buffer';
import type { ByteKey } from '../state/byte-store.ts';
import type { Cache, TaskContext } from '../task/task-context.ts';
import type { Header, InputRecord } from '../task/task-ports.ts';

/** The latest update of a key, which has not yet been written to the changelog or forwarded downstream. */
export interface Update {
  readonly id: ByteKey;
  /**
   * The last value of this key that was written to the changelog and forwarded. The bytes include the value's timestamp
   * prefix.
   */
  readonly before: Uint8Array | undefined;
  timestamped: Uint8Array | null;
  timestamp: number;
  loggedAt: number;
  headers: readonly Header[];
  topic: string;
  offset: number;
  /** The input record that has caused the update. It is kept only if it can become a dead letter. */
  record: InputRecord | undefined;
  size: number;
  older: Update | undefined;
  newer: Update | undefined;
}

/** The estimated memory of a cache entry in bytes, without its key and values. */
const OVERHEAD_SIZE = 300;

/**
 * The record cache of one store. It keeps only the latest update of each key until it is flushed.
 *
 * Updates are flushed in the order of their last change. In any other order, an update could advance a downstream
 * processor's stream time and close a window whose last update is still in the cache.
 */
export class RecordCache implements Cache {
  readonly #task: TaskContext;
  readonly #keepsInputs: boolean;
  readonly #publish: (update: Update) => void;
  readonly #updates = new Map<ByteKey, Update>();
  #oldest: Update | undefined;
  #newest: Update | undefined;

  constructor(task: TaskContext, keepsInputs: boolean, publish: (update: Update) => void) {
    this.#task = task;
    this.#keepsInputs = keepsInputs;
    this.#publish = publish;
  }

  get isEmpty(): boolean {
    return this.#oldest === undefined;
  }

  put(
    id: ByteKey,
    before: Uint8Array | undefined,
    timestamped: Uint8Array | null,
    timestamp: number,
    loggedAt: number,
    headers: readonly Header[],
  ): void {
    const task = this.#task;
    let update = this.#updates.get(id);

    if (update === undefined) {
      update = {
        id,
        before,
        timestamped,
        timestamp,
        loggedAt,
        headers,
        topic: '',
        offset: 0,
        record: undefined,
        size: 0,
        older: undefined,
        newer: undefined,
      };

      this.#updates.set(id, update);
    } else this.#unlink(update);

    update.timestamped = timestamped;
    update.timestamp = timestamp;
    update.loggedAt = loggedAt;
    update.size = OVERHEAD_SIZE + id.length + (timestamped?.length ?? 0) + (update.before?.length ?? 0);

    // Copy the bytes. They are views into the fetch response, and would keep all of it in memory.
    const { topic, offset, record } = task.recordContext;
    const input = this.#keepsInputs && record !== undefined ? copyRecord(record) : undefined;
    update.topic = topic;
    update.offset = offset;
    update.record = input;
    update.headers = copyHeaders(headers);
    if (input !== undefined) update.size += (input.keyBytes?.length ?? 0) + (input.valueBytes?.length ?? 0);
    for (const { value } of headers) update.size += OVERHEAD_SIZE + (value?.length ?? 0);
    task.cachedBytes += update.size;
    update.older = this.#newest;
    update.newer = undefined;
    if (this.#newest === undefined) this.#oldest = update;
    else this.#newest.newer = update;
    this.#newest = update;
  }

  flush(count: number): number {
    let flushed = 0;
    for (let update = this.#oldest; update !== undefined && flushed < count; update = this.#oldest, flushed++) {
      this.#unlink(update);
      this.#updates.delete(update.id);
      if (update.timestamped !== null || update.before !== undefined) this.#publish(update);
    }
    return flushed;
  }

  #unlink({ older, newer, size }: Update): void {
    if (older === undefined) this.#oldest = newer;
    else older.newer = newer;
    if (newer === undefined) this.#newest = older;
    else newer.older = older;
    this.#task.cachedBytes -= size;
  }
}

const copyOf = (bytes: Uint8Array | null): Uint8Array | null => bytes && Buffer.from(bytes);

function copyHeaders(headers: readonly Header[]): readonly Header[] {
  return headers.length === 0 ? headers : headers.map(({ key, value }) => ({ key, value: copyOf(value) }));
}

function copyRecord({ offset, timestamp, keyBytes, valueBytes, headers }: InputRecord): InputRecord {
  return {
    offset,
    timestamp,
    keyBytes: copyOf(keyBytes),
    valueBytes: copyOf(valueBytes),
    headers: copyHeaders(headers),
  };
}
