import { readSaturatedInt64 } from '@skarab/base';
import { NO_BYTES, timeKey } from '../formats/fields.ts';
import type { ByteKey } from './byte-store.ts';
import { StateStore } from './state-store.ts';

/**
 * The buffer of `suppress`. It has two kinds of entries:
 *
 * - `k` + key holds the serialized `BufferedRecord`.
 * - `t` + buffer time (8 bytes) + key is an empty entry that indexes the records by time.
 */
export class SuppressStore extends StateStore {
  read(key: ByteKey): Uint8Array | undefined {
    return this.bytes.get(`k${key}`);
  }

  /**
   * Sets or deletes a buffered record, and updates the time index. `before` is the key's current record, from `read`.
   */
  write(key: ByteKey, buffered: Uint8Array | null, before: Uint8Array | undefined): void {
    this.bytes.put(`k${key}`, buffered);
    const was = before && bufferTimeOf(before);
    const is = buffered === null ? undefined : bufferTimeOf(buffered);
    if (was === is) return;
    if (was !== undefined) this.bytes.put(`t${timeKey(was)}${key}`, null);
    if (is !== undefined) this.bytes.put(`t${timeKey(is)}${key}`, NO_BYTES);
  }

  override restore(key: ByteKey, value: Uint8Array | null): void {
    this.write(key, value, this.read(key));
  }
}

const bufferTimeOf = (buffered: Uint8Array): number => readSaturatedInt64(buffered, buffered.length - 8);
