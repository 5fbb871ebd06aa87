/** An in-memory object store. Tests can delay its puts or make them fail. */
import { Buffer } from 'node:buffer';
import type { Clock } from '@skarab/base';
import {
  type ListedObject,
  type ObjectInfo,
  type ObjectStore,
  ObjectStoreError,
  type PutOptions,
  type ReadOptions,
  type StoredObject,
} from '../object-store.ts';

export class MemoryObjectStore implements ObjectStore {
  readonly objects = new Map<string, StoredObject & { readonly modifiedMs?: number }>();
  /** The keys of the uploads that have begun, and have been neither finished nor deleted. */
  readonly unfinishedUploads = new Set<string>();
  /**
   * A hook that decides the outcome of each put. `apply` stores the object. The hook may call it at any time or never,
   * and may throw before or after calling it.
   */
  onPut: (key: string, apply: () => ObjectInfo) => ObjectInfo | Promise<ObjectInfo> = (_, apply) => apply();
  #putCount = 0;
  readonly #clock: Pick<Clock, 'nowMs'> | undefined;

  /** Without a clock, all objects have the modification time 0. */
  constructor(clock?: Pick<Clock, 'nowMs'>) {
    this.#clock = clock;
  }

  async put(key: string, parts: readonly Uint8Array[], { replaces }: PutOptions): Promise<ObjectInfo> {
    const bytes = Buffer.concat(parts);
    return this.onPut(key, () => {
      if (replaces !== undefined && replaces !== (this.objects.get(key)?.version ?? null))
        throw new ObjectStoreError('CONFLICT', `${key} was changed by another client`);
      const info = { size: bytes.length, version: String(++this.#putCount) };
      this.objects.set(key, { ...info, bytes, modifiedMs: this.#clock?.nowMs() ?? 0 });
      return info;
    });
  }

  async get(key: string): Promise<StoredObject | undefined> {
    return this.objects.get(key);
  }

  async describe(key: string): Promise<ObjectInfo | undefined> {
    const object = this.objects.get(key);
    return object && { size: object.size, version: object.version };
  }

  async read(key: string, { position, size, receive }: ReadOptions): Promise<number | undefined> {
    const bytes = this.objects.get(key)?.bytes.subarray(position, position + size);
    if (bytes !== undefined) receive(bytes);
    return bytes?.length;
  }

  async upload(key: string, pieces: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    const copies: Uint8Array[] = [];
    this.unfinishedUploads.add(key);
    for await (const piece of pieces) copies.push(new Uint8Array(piece));
    if (signal.aborted || !this.unfinishedUploads.has(key))
      throw new ObjectStoreError('UNAVAILABLE', `The upload of ${key} was aborted`);
    await this.put(key, copies, { signal });
    this.unfinishedUploads.delete(key);
  }

  async delete(key: string): Promise<void> {
    this.unfinishedUploads.delete(key);
    this.objects.delete(key);
  }

  async *list(prefix: string): AsyncGenerator<ListedObject> {
    for (const [key, { size, modifiedMs = 0 }] of [...this.objects])
      if (key.startsWith(prefix)) yield { key, size, modifiedMs };
  }

  close(): void {}
}
