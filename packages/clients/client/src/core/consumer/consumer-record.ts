/** The record that consumers hand to applications. */
import { Buffer } from 'node:buffer';
import { messageOf } from '@skarab/base';
import { type RecordPositions, readHeadersAt, type TimestampType } from '@skarab/records';
import { ClientError } from '../../client-error.ts';
import type { Deserializer, SerdeContext } from '../../serde/serde.ts';
import { Lifetime } from './lifetime.ts';

/** What all records of a partition have in common. */
export interface RecordSource {
  readonly topic: string;
  readonly partition: number;
  readonly key: Deserializer<unknown>;
  readonly value: Deserializer<unknown>;
  readonly keyContext: SerdeContext;
  readonly valueContext: SerdeContext;
  /** The timestamp type of the records. Default: CreateTime. */
  readonly timestampType?: TimestampType;
  /**
   * The consumer's ownership of the partition. It ends when the consumer loses the partition. By default, it never
   * ends.
   */
  readonly lifetime?: Lifetime;
}

/** A header of a consumed record. A record may have several headers with the same key. */
export interface ConsumerHeader {
  /** The name of the header, decoded as UTF-8. */
  readonly key: string;
  /** The bytes of the header, or null if the producer has sent no value. */
  readonly value: Buffer | null;
}

/** Marks a field that has not been decoded yet. */
const UNREAD = Symbol('unread');
const ENDLESS = new Lifetime();

/**
 * A record that a consumer has read. Its key and value are deserialized when they are first accessed.
 *
 * The record refers to the fetch response that contained it. To keep a single record for long, keep its `copy()`, so
 * that the rest of the response can be freed.
 */
export class ConsumerRecord<Key = Buffer, Value = Buffer> {
  /** The record's place in its partition. Offsets grow, but compaction and transactions leave gaps. */
  readonly offset: number;
  /** The record's timestamp, in milliseconds since the epoch. */
  readonly timestamp: number;
  /** The epoch of the leader that appended the record, or -1 if the broker does not know it. */
  readonly leaderEpoch: number;
  readonly #source: RecordSource;
  readonly #bytes: Uint8Array;
  readonly #keyStart: number;
  readonly #keySize: number;
  readonly #valueStart: number;
  readonly #valueSize: number;
  readonly #headersStart: number;
  readonly #end: number;
  #key: Key | null | typeof UNREAD = UNREAD;
  #value: Value | null | typeof UNREAD = UNREAD;

  /** @internal Consumers create the records. */
  constructor(source: RecordSource, positions: RecordPositions, leaderEpoch: number) {
    this.offset = positions.offset;
    this.timestamp = positions.timestamp;
    this.leaderEpoch = leaderEpoch;
    this.#source = source;
    this.#bytes = positions.bytes;
    this.#keyStart = positions.keyStart;
    this.#keySize = positions.keySize;
    this.#valueStart = positions.valueStart;
    this.#valueSize = positions.valueSize;
    this.#headersStart = positions.headersStart;
    this.#end = positions.end;
  }

  /** The name of the topic that the record was read from. */
  get topic(): string {
    return this.#source.topic;
  }

  /** The number of the partition that the record was read from. */
  get partition(): number {
    return this.#source.partition;
  }

  /** Says who set the timestamp: the producer (CreateTime) or the broker (LogAppendTime). */
  get timestampType(): TimestampType {
    return this.#source.timestampType ?? 'CreateTime';
  }

  /**
   * Aborts when the partition goes to another member of the group, or the consumer is closed. Use it to cancel slow
   * handlers.
   */
  get signal(): AbortSignal {
    return this.lifetime.signal;
  }

  /**
   * The consumer's ownership of the partition. It ends when the consumer that read the record loses the partition.
   * @internal
   */
  get lifetime(): Lifetime {
    return this.#source.lifetime ?? ENDLESS;
  }

  /** The offset to commit once this record is processed, which is the record's offset plus one. */
  get next(): { topic: string; partition: number; offset: number; leaderEpoch: number } {
    const { topic, partition, offset, leaderEpoch } = this;
    return { topic, partition, offset: offset + 1, leaderEpoch };
  }

  /**
   * The deserialized key, or null if the record has none.
   *
   * @throws ClientError DESERIALIZATION.
   */
  get key(): Key | null {
    if (this.#key === UNREAD) {
      const { key, keyContext } = this.#source;
      this.#key = this.#decode(key, keyContext, this.keyBytes) as Key | null;
    }
    return this.#key;
  }

  /**
   * The deserialized value. Null is a tombstone, which deletes the key from a compacted topic.
   *
   * @throws ClientError DESERIALIZATION.
   */
  get value(): Value | null {
    if (this.#value === UNREAD) {
      const { value, valueContext } = this.#source;
      this.#value = this.#decode(value, valueContext, this.valueBytes) as Value | null;
    }
    return this.#value;
  }

  /** The headers in their original order. They are decoded on every access. */
  get headers(): readonly ConsumerHeader[] {
    if (this.#bytes[this.#headersStart] === 0) return [];
    return readHeadersAt(this.#bytes, this.#headersStart).map(({ key, value }) => ({
      key,
      value: value && viewOf(value, 0, value.length),
    }));
  }

  /** The raw bytes of the key. */
  get keyBytes(): Buffer | null {
    return viewOf(this.#bytes, this.#keyStart, this.#keySize);
  }

  /** The raw bytes of the value. */
  get valueBytes(): Buffer | null {
    return viewOf(this.#bytes, this.#valueStart, this.#valueSize);
  }

  /** Returns the value of the last header with this name, or undefined if there is no such header. */
  header(name: string): Buffer | null | undefined {
    return this.headers.findLast(({ key }) => key === name)?.value;
  }

  /** Returns a copy of the record that has its own bytes, and so does not keep the fetch response in memory. */
  copy(): ConsumerRecord<Key, Value> {
    const start = this.#keyStart;
    const { offset, timestamp, leaderEpoch } = this;
    const positions: RecordPositions = {
      bytes: Buffer.from(this.#bytes.subarray(start, this.#end)),
      offset,
      timestamp,
      keyStart: 0,
      keySize: this.#keySize,
      valueSize: this.#valueSize,
      valueStart: this.#valueStart - start,
      headersStart: this.#headersStart - start,
      end: this.#end - start,
    };
    return new ConsumerRecord(this.#source, positions, leaderEpoch);
  }

  /** Returns the record's fields for `JSON.stringify`, with each header as a pair of its key and its value in UTF-8. */
  toJSON(): object {
    const { topic, partition, offset, timestamp, key, value } = this;
    const headers = this.headers.map((header) => [header.key, header.value?.toString() ?? null]);
    return { topic, partition, offset, timestamp, key, value, headers };
  }

  #decode(deserializer: Deserializer<unknown>, context: SerdeContext, bytes: Buffer | null): unknown {
    if (bytes === null) return null;
    try {
      return deserializer.deserialize(bytes, context, this);
    } catch (error) {
      const { topic, partition, offset } = this;
      const field = context.isKey ? 'key' : 'value';
      const reason = messageOf(error);
      const text = `cannot read the ${field} of ${topic}-${partition} at offset ${offset}: ${reason}`;
      throw new ClientError('DESERIALIZATION', text, { cause: error });
    }
  }
}

function viewOf(bytes: Uint8Array, start: number, size: number): Buffer | null {
  return size < 0 ? null : Buffer.from(bytes.buffer, bytes.byteOffset + start, size);
}
