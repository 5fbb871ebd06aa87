/** An object store in memory, whose puts a test can delay and fail. */
import { Buffer } from 'node:buffer';
import {
  type ObjectInfo,
  type ObjectStore,
  ObjectStoreError,
  type PutOptions,
  type StoredObject,
} from '../object-store.ts';

export class MemoryObjectStore implements ObjectStore {
  readonly objects = new Map<string, StoredObject>();
  /** Decides the fate of each put. It may call `apply` at any time or never, and may throw before or after that. */
  onPut: (key: string, apply: () => ObjectInfo) => ObjectInfo | Promise<ObjectInfo> = (_, apply) => apply();
  #putCount = 0;

  async put(key: string, parts: readonly Uint8Array[], { replaces }: PutOptions): Promise<ObjectInfo> {
    const bytes = Buffer.concat(parts);
    return this.onPut(key, () => {
      if (replaces !== undefined && replaces !== (this.objects.get(key)?.version ?? null))
        throw new ObjectStoreError('CONFLICT', `${key} was changed by another client`);
      const info = { size: bytes.length, version: String(++this.#putCount) };
      this.objects.set(key, { ...info, bytes });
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

  close(): void {}
}
