/**
 * An in-memory object store that injects delays and failures. Its behavior depends only on the given clock and random
 * generator, so a run can be repeated.
 */
import { type Clock, type Random, sleep } from '@skarab/base';
import {
  type ListedObject,
  type ObjectInfo,
  type ObjectStore,
  ObjectStoreError,
  type PutOptions,
  type ReadOptions,
  type StoredObject,
} from '../object-store.ts';
import { type RequestOptions, Requests, unreachable } from '../requests.ts';
import { MemoryObjectStore } from './memory-store.ts';

export type Operation = 'put' | 'upload' | 'get' | 'read' | 'describe' | 'delete' | 'list';

/**
 * A fault that can be injected into a request:
 * - `error`: the request fails and has no effect.
 * - `slow`: the response takes `slowMs` longer.
 * - `hang`: no response comes, so the request fails at its deadline.
 * - `half`: an upload fails after its first piece and stays unfinished; a read fails after half of its bytes; others
 *   fail as with `error`.
 * - `lostResponse`: the request takes effect, and then fails.
 * - `damage`: a read returns a wrong bit, although the object is intact. Other requests succeed.
 * - `missing`: a read finds no object, although it exists. Other requests succeed.
 */
export type Fault = 'error' | 'slow' | 'hang' | 'half' | 'lostResponse' | 'damage' | 'missing';

const failure = (): Error => new Error('an injected fault');

/**
 * @example
 * const store = new FaultyObjectStore({ clock, random });
 * store.probabilities = { error: 0.05, hang: 0.01 };
 * store.script = (operation, key) => (operation === 'upload' ? 'half' : undefined);
 */
export class FaultyObjectStore implements ObjectStore {
  /** The objects, for a test to inspect or delete. */
  readonly memory: MemoryObjectStore;
  /** How many requests have begun. */
  readonly counts: Record<Operation, number> = { put: 0, upload: 0, get: 0, read: 0, describe: 0, delete: 0, list: 0 };
  inFlightCount = 0;
  maxInFlightCount = 0;
  /** Chooses the fault of a request. If it returns undefined, `probabilities` apply. */
  script: (operation: Operation, key: string) => Fault | undefined = () => undefined;
  probabilities: Partial<Record<Fault, number>> = {};
  /**
   * The fixed latency of each request, in addition to its transfer time. If it is 0 and `bytesPerMs` is unlimited,
   * requests complete without advancing the clock.
   */
  delayMs = 0;
  /** The speed of each request. */
  bytesPerMs = Number.POSITIVE_INFINITY;
  slowMs = 5000;
  /** While this is true, every request is refused because the bucket does not exist. */
  hasVanished = false;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #requests: Requests;

  /** Stores with the same `memory` are clients of one bucket, each with its own faults. */
  constructor(options: RequestOptions & { readonly random: Random; readonly memory?: MemoryObjectStore }) {
    this.#clock = options.clock;
    this.#random = options.random;
    this.memory = options.memory ?? new MemoryObjectStore(options.clock);
    // Do not retry: the injected faults stand for those that remain after the retries of a real store.
    this.#requests = new Requests('the faulty store', unreachable, { ...options, maxAttempts: 1 });
  }

  /** Permanently flips a bit of a stored object. */
  damage(key: string, position?: number): void {
    const object = this.memory.objects.get(key)!;
    this.memory.objects.set(key, { ...object, bytes: this.#flipped(object.bytes, position) });
  }

  put(key: string, parts: readonly Uint8Array[], options: PutOptions): Promise<ObjectInfo> {
    const size = parts.reduce((sum, part) => sum + part.length, 0);
    return this.#request('put', key, options.signal, size, () => this.memory.put(key, parts, options));
  }

  async upload(key: string, pieces: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    // Only the start of an upload has a deadline, because the source of its pieces may take any amount of time.
    const fault = await this.#request('upload', key, signal, 0, async (chosen) => chosen);
    await this.memory.upload(key, this.#transferred(key, pieces, fault === 'half', signal), signal);
    if (fault === 'lostResponse')
      throw new ObjectStoreError('UNAVAILABLE', `The response to the upload of ${key} was lost`);
  }

  get(key: string, signal: AbortSignal): Promise<StoredObject | undefined> {
    return this.#request('get', key, signal, this.memory.objects.get(key)?.size ?? 0, async (fault) => {
      const object = fault === 'missing' ? undefined : await this.memory.get(key);
      return object && fault === 'damage' ? { ...object, bytes: this.#flipped(object.bytes) } : object;
    });
  }

  describe(key: string, signal: AbortSignal): Promise<ObjectInfo | undefined> {
    return this.#request('describe', key, signal, 0, () => this.memory.describe(key));
  }

  read(key: string, { position, size, signal, receive }: ReadOptions): Promise<number | undefined> {
    const range = (): Uint8Array | undefined => this.memory.objects.get(key)?.bytes.subarray(position, position + size);
    return this.#request('read', key, signal, range()?.length ?? 0, async (fault) => {
      const bytes = range();
      if (bytes === undefined || fault === 'missing') return undefined;
      if (fault === 'half') {
        receive(bytes.subarray(0, bytes.length >> 1));
        throw failure();
      }
      receive(fault === 'damage' ? this.#flipped(bytes) : bytes);
      return bytes.length;
    });
  }

  delete(key: string, signal: AbortSignal): Promise<void> {
    return this.#request('delete', key, signal, 0, () => this.memory.delete(key));
  }

  async *list(prefix: string, signal: AbortSignal): AsyncGenerator<ListedObject> {
    yield* await this.#request('list', prefix, signal, 0, () => Array.fromAsync(this.memory.list(prefix)));
  }

  /** Does nothing. The store stays usable after `close`, just as a real bucket stays usable for the next process. */
  close(): void {}

  async #request<Result>(
    operation: Operation,
    key: string,
    signal: AbortSignal,
    size: number,
    apply: (fault: Fault | undefined) => Promise<Result>,
  ): Promise<Result> {
    this.counts[operation]++;
    this.maxInFlightCount = Math.max(this.maxInFlightCount, ++this.inFlightCount);
    const fault = this.script(operation, key) ?? this.#drawFault();

    const respond = async (limited: AbortSignal): Promise<Result> => {
      if (fault === 'hang') return new Promise(() => {});
      const delayMs = this.delayMs + size / this.bytesPerMs + (fault === 'slow' ? this.slowMs : 0);
      if (delayMs > 0) await sleep(this.#clock, delayMs, limited);
      limited.throwIfAborted();
      if (this.hasVanished)
        throw new ObjectStoreError('REFUSED', `Cannot ${operation} ${key}: the bucket does not exist`);
      if (fault === 'error' || (fault === 'half' && operation !== 'read' && operation !== 'upload')) throw failure();
      const result = await apply(fault);
      if (fault === 'lostResponse' && operation !== 'upload') throw failure();
      return result;
    };

    return this.#requests.send(`${operation} ${key}`, signal, respond).finally(() => this.inFlightCount--);
  }

  async *#transferred(
    key: string,
    pieces: AsyncIterable<Uint8Array>,
    breaks: boolean,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array> {
    for await (const piece of pieces) {
      if (Number.isFinite(this.bytesPerMs)) await sleep(this.#clock, piece.length / this.bytesPerMs, signal);
      yield piece;
      if (breaks || signal.aborted) break;
    }
    if (breaks) throw new ObjectStoreError('UNAVAILABLE', `The connection was lost during the upload of ${key}`);
  }

  #drawFault(): Fault | undefined {
    for (const [fault, probability] of Object.entries(this.probabilities))
      if (this.#random.next() < probability) return fault as Fault;
    return undefined;
  }

  #flipped(bytes: Uint8Array, position = this.#random.int(bytes.length)): Uint8Array {
    const copy = new Uint8Array(bytes);
    if (position < copy.length) copy[position]! ^= 1;
    return copy;
  }
}
