/**
 * Records as applications pass them to a producer.
 */
import { nearest } from '@skarab/base';
import type { FieldValue, TextRecord } from '@skarab/records';
import { ClientError } from '../client-error.ts';
import type { Deserializer, Serializer } from '../serde/serde.ts';

/** The value of a header. A string is written as UTF-8. */
export type HeaderValue = string | Uint8Array | null;

/**
 * Record headers, as an object keyed by header name or as a list of pairs. Use pairs if a name occurs more than once.
 */
export type RecordHeaders = Readonly<Record<string, HeaderValue>> | readonly (readonly [string, HeaderValue])[];

/** A topic name together with the serdes for the topic's keys and values; see `Kafka.topic`. */
export interface Topic<Key, Value> {
  /** The name of the topic in the cluster. */
  readonly name: string;
  /** Converts the keys to bytes and back. */
  readonly key: Serializer<Key> & Deserializer<Key>;
  /** Converts the values to bytes and back. */
  readonly value: Serializer<Value> & Deserializer<Value>;
}

interface RecordFields<Key, Value> {
  /** Records with the same key go to the same partition, and so keep their order. */
  readonly key?: Key | null | undefined;
  /** The record's value. A null value is a tombstone, which deletes the key from a compacted topic. */
  readonly value: Value | null;
  /** Metadata that travels with the record, such as the ID of a trace. Default: none. */
  readonly headers?: RecordHeaders | undefined;
  /**
   * The partition to write to. By default, the hash of the key selects it; records without a key are spread over all
   * partitions.
   */
  readonly partition?: number | undefined;
  /** The record's timestamp, in milliseconds since the epoch. Default: now. */
  readonly timestamp?: number | undefined;
}

/** A record for `send` or `write`. Its key and value are encoded by the producer's own serializers. */
export interface ProducerRecord<Key, Value> extends RecordFields<Key, Value> {
  /** The name of the topic to write to. */
  readonly topic: string;
}

/** A record whose topic is an object from `Kafka.topic`. The topic's serializers are used instead of the producer's. */
export interface TopicRecord<Key, Value> extends RecordFields<Key, Value> {
  /** The topic to write to, as `Kafka.topic` has returned it. */
  readonly topic: Topic<Key, Value>;
}

export type AnyRecord = ProducerRecord<unknown, unknown> | TopicRecord<unknown, unknown>;

/** The options of `Producer.send`. */
export interface SendOptions {
  /**
   * When this signal aborts, the call rejects with the signal's reason. A record that is still waiting for metadata,
   * its serializer or free memory is then not written. A record that has already joined a batch may still be written.
   */
  readonly signal?: AbortSignal | undefined;
}

/** Where a record was written. */
export interface RecordMetadata {
  /** The name of the topic that stores the record. */
  readonly topic: string;
  /** The partition that the record named, or that the producer has chosen for it. */
  readonly partition: number;
  /** The record's offset. It is -1 with acks=0, and for a duplicate whose offset the broker no longer remembers. */
  readonly offset: number;
  /**
   * The record's timestamp, in milliseconds since the epoch. It is the broker's time if the topic uses LogAppendTime.
   */
  readonly timestamp: number;
}

/**
 * The result of `Producer.sendTogether` for one partition. Offsets and times are -1 if the broker has not returned
 * them.
 * @internal
 */
export interface WrittenRecords {
  readonly topic: string;
  readonly partition: number;
  readonly baseOffset: number;
  readonly logStartOffset: number;
  readonly logAppendTimeMs: number;
}

export type HeaderList = NonNullable<TextRecord['headers']>;

const NO_HEADERS: HeaderList = [];

export function headersOf(headers: RecordHeaders | undefined): HeaderList {
  if (headers == null) return NO_HEADERS;
  const pairs = Array.isArray(headers)
    ? (headers as readonly (readonly [string, FieldValue])[])
    : Object.entries(headers);
  return pairs.map(([key, value]) => ({ key, value }));
}

const FIELDS = ['topic', 'key', 'value', 'headers', 'partition', 'timestamp'];

/**
 * Checks the fields of a record, because callers in plain JavaScript have no type checks. Without this check, a record
 * without a value would become a tombstone and delete its key.
 *
 * @throws ClientError INVALID_RECORD.
 */
export function checkRecord(record: AnyRecord): void {
  if (typeof record !== 'object' || record === null || Array.isArray(record))
    throw invalid('pass one object with a topic and a value');
  for (const name in record) if (!isField(name)) throw invalid(`it has the unknown field ${name}${adviceFor(name)}`);
  const { topic, value, headers } = record;
  if (typeof topic !== 'string' && typeof topic?.name !== 'string') throw invalid('it has no topic');
  if (value === undefined) throw invalid('it has no value; to delete its key, pass value: null');
  if (headers != null && !areHeaders(headers))
    throw invalid('headers must be a plain object, or an array of pairs [name, value]');
}

/**
 * Returns whether a name is a field of a record. It compares with literals, which is faster than a search in `FIELDS`.
 */
function isField(name: string): boolean {
  return (
    name === 'topic' ||
    name === 'value' ||
    name === 'key' ||
    name === 'headers' ||
    name === 'partition' ||
    name === 'timestamp'
  );
}

/**
 * Returns whether a value is a valid form of headers. It rejects iterables such as `Map`, which have no properties and
 * would silently be written as no headers.
 */
function areHeaders(headers: unknown): boolean {
  if (Array.isArray(headers)) return headers.every((pair) => Array.isArray(pair));
  return typeof headers === 'object' && !(Symbol.iterator in headers!);
}

function adviceFor(name: string): string {
  if (name === 'messages') return '; pass each message in a call of its own, as { topic, key, value }';
  const similar = nearest(name, FIELDS);
  return similar === undefined ? `; the fields are ${FIELDS.join(', ')}` : `; did you mean ${similar}?`;
}

function invalid(reason: string): ClientError {
  return new ClientError('INVALID_RECORD', `cannot write a record: ${reason}`);
}
