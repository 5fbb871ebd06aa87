/**
 * A storage with latency: each asynchronous operation, such as a sync or a removal, takes `latencyMs`.
 *
 * A sync persists only the writes that were made before it was half done. While the latency is high, writes are
 * throttled too.
 */
import { type Clock, sleep } from '@skarab/base';
import { ForwardingStorage, type Storage, type StorageFile } from '@skarab/storage';

export class SlowStorage extends ForwardingStorage implements Storage {
  readonly #storage: Storage;
  readonly #clock: Clock;
  readonly #latencyMs: () => number;
  readonly #isThrottling: () => boolean;

  constructor(storage: Storage, clock: Clock, latencyMs: () => number, isThrottling: () => boolean) {
    super();
    this.#storage = storage;
    this.#clock = clock;
    this.#latencyMs = latencyMs;
    this.#isThrottling = isThrottling;
  }

  get blockingWriteBytes(): number {
    return this.#isThrottling() ? 1 : Number.POSITIVE_INFINITY;
  }

  file(path: string): StorageFile {
    const file = this.#storage.file(path);
    return new Proxy(file, {
      get: (target, name) => {
        if (name === 'sync') return () => this.#slowly(() => target.sync());
        if (name === 'writeAsync')
          return (chunks: readonly Uint8Array[], position: number) =>
            this.#slowly(() => target.writeAsync(chunks, position));
        if (name === 'readAsync')
          return (into: Uint8Array, position: number) => this.#slowly(() => target.readAsync(into, position));
        const value: unknown = Reflect.get(target, name, target);
        return typeof value === 'function' ? value.bind(target) : value;
      },
    });
  }

  remove(path: string): Promise<void> {
    return this.#slowly(() => this.#storage.remove(path));
  }

  replaceFileDurably(path: string, bytes: Uint8Array): Promise<void> {
    return this.#slowly(() => this.#storage.replaceFileDurably(path, bytes));
  }

  syncDirectory(directory: string): Promise<void> {
    return this.#slowly(() => this.#storage.syncDirectory(directory));
  }

  upSinceMs(): number {
    return this.#storage.upSinceMs();
  }

  close(): void {
    this.#storage.close();
  }

  protected storageFor(): Storage {
    return this.#storage;
  }

  async #slowly<T>(work: () => Promise<T>): Promise<T> {
    await this.#wait();
    const result = await work();
    await this.#wait();
    return result;
  }

  #wait(): Promise<void> {
    return sleep(this.#clock, this.#latencyMs() / 2);
  }
}
