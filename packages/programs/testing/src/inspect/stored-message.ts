/**
 * A message as it is stored in a topic, decoded for the assertions of a test.
 */
import { isUtf8 } from 'node:buffer';
import type { DecodedRecord } from '@skarab/records';

/** A string if the bytes are UTF-8 without NUL characters, otherwise the bytes. */
export type StoredField = string | Uint8Array | null;

/** A message as it is stored in a topic, decoded for the assertions of a test. */
export class StoredMessage {
  /** The name of the topic that stores the message. */
  readonly topic: string;
  /** The number of the partition, which starts at 0. */
  readonly partition: number;
  /** The message's place in its partition. Transactions and compaction leave gaps. */
  readonly offset: number;
  /** The timestamp that the producer has set. If the topic uses LogAppendTime, the broker has set it. */
  readonly timestamp: Date;
  /** The key as a string if it is UTF-8 text, and otherwise as bytes. It is null if the message has no key. */
  readonly key: StoredField;
  /** The value as a string if it is UTF-8 text, and otherwise as bytes. It is null for a tombstone. */
  readonly value: StoredField;
  /** The headers by name. The values of a header that occurs more than once are in an array. */
  readonly headers: Readonly<Record<string, StoredField | readonly StoredField[]>>;
  readonly #key: Uint8Array | null;
  readonly #value: Uint8Array | null;

  /** Use `broker.messages()` instead. */
  constructor(topic: string, partition: number, record: DecodedRecord) {
    this.topic = topic;
    this.partition = partition;
    this.offset = record.offset;
    this.timestamp = new Date(record.timestamp);
    this.#key = copyOf(record.key);
    this.#value = copyOf(record.value);
    this.key = decode(this.#key);
    this.value = decode(this.#value);
    const headers = Map.groupBy(record.headers, ({ key }) => key);
    this.headers = Object.fromEntries(
      [...headers].map(([name, values]) => {
        const decoded = values.map(({ value }) => decode(copyOf(value)));
        return [name, decoded.length === 1 ? decoded[0]! : decoded];
      }),
    );
  }

  /** The key as bytes, even if it is text. */
  get keyBytes(): Uint8Array | null {
    return this.#key;
  }

  /** The value as bytes, even if it is text. */
  get valueBytes(): Uint8Array | null {
    return this.#value;
  }

  /**
   * Parses the value as JSON. Returns null for a tombstone.
   *
   * @throws SyntaxError if the value is not JSON. The error identifies the message.
   */
  json<T = unknown>(): T {
    if (this.#value === null) return null as T;
    try {
      return JSON.parse(Buffer.from(this.#value).toString());
    } catch (cause) {
      throw new SyntaxError(`the value of this message is not JSON: ${this.toString()}`, { cause });
    }
  }

  /** Returns a short description in one line. */
  toString(): string {
    const { topic, partition, offset, key, value, headers } = this;
    const parts = [`value ${shorten(value)}`];
    if (key !== null) parts.unshift(`key ${shorten(key)}`);
    if (Object.keys(headers).length > 0) parts.push(`headers ${truncate(JSON.stringify(headers))}`);
    return `${topic}-${partition} offset ${offset}: ${parts.join(', ')}`;
  }
}

const MAX_LENGTH = 80;

/** Copies the bytes, because they are views of memory that belongs to the broker. */
function copyOf(bytes: Uint8Array | null): Uint8Array | null {
  return bytes === null ? null : Buffer.from(bytes);
}

/**
 * Returns a string if the bytes are valid UTF-8 and contain no zero byte, and otherwise the bytes. Binary formats such
 * as Avro can be valid UTF-8 by chance, but they almost always contain a zero byte.
 */
function decode(bytes: Uint8Array | null): StoredField {
  return bytes === null || !isUtf8(bytes) || bytes.includes(0) ? bytes : Buffer.from(bytes).toString();
}

function shorten(field: StoredField): string {
  if (field === null) return 'null';
  if (typeof field === 'string') return `'${truncate(field)}'`;
  return `<${truncate(Buffer.from(field).toString('hex'))}>`;
}

function truncate(text: string): string {
  return text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH)}…` : text;
}
