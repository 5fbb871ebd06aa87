import { Buffer } from 'node:buffer';
import { readInt64, writeInt64 } from '@skarab/base';
import type { HeaderSource, Serde, SerdeContext } from '@skarab/client';
import { bytesOfKey, type Field, toByteKey, withoutTimestamp, withTimestamp } from '../formats/fields.ts';
import { long, serializeNow } from '../formats/serdes.ts';
import type { ByteKey } from './byte-store.ts';

const WITHOUT_HEADERS: HeaderSource = { header: () => undefined };

/** Serializes and deserializes the keys or the values of one store. */
export class Codec {
  readonly #serde: Serde<unknown>;
  readonly #context: SerdeContext;

  constructor(serde: Serde<unknown>, topic: string, isKey: boolean) {
    this.#serde = serde;
    this.#context = { topic, isKey };
  }

  encode(value: unknown): Field {
    return serializeNow(this.#serde, value, this.#context);
  }

  /**
   * Deserializes a value that the caller may mutate. If the serde returns the stored bytes themselves, they are copied.
   */
  decode(bytes: Uint8Array): unknown {
    const value = this.#serde.deserialize(bytes, this.#context, WITHOUT_HEADERS);
    return value === bytes ? Buffer.from(bytes) : value;
  }

  /** Deserializes a stored value that has a timestamp prefix. Returns null if there is no value. */
  decodeTimestamped(timestamped: Uint8Array | null | undefined): unknown {
    if (timestamped == null) return null;
    return this.#serde === long && timestamped.length === 16
      ? readInt64(timestamped, 8)
      : this.decode(withoutTimestamp(timestamped));
  }

  /**
   * Serializes a value with a timestamp prefix. `long` values (counts and sums) bypass their serde, because its extra
   * buffer is a large part of their cost.
   */
  encodeTimestamped(value: unknown, timestamp: number): Uint8Array {
    if (this.#serde !== long || !Number.isSafeInteger(value)) return withTimestamp(this.encode(value), timestamp);
    const timestamped = Buffer.allocUnsafe(16);
    writeInt64(timestamped, 0, timestamp);
    writeInt64(timestamped, 8, value as number);
    return timestamped;
  }

  encodeKey(key: unknown): ByteKey {
    return toByteKey(this.encode(key));
  }

  decodeKey(key: ByteKey): unknown {
    return this.decode(bytesOfKey(key));
  }
}
