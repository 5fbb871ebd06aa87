/**
 * Records as connectors, transforms and converters see them.
 *
 * With a schema, its type says what a value is. Without one, a value is null, a boolean, a string, a number, a bigint for an integer beyond 2^53, a
 * Uint8Array, an array, or a plain object. A struct's property that is missing counts as null. Nobody changes a record or a value; a transform copies it.
 *
 * Without a schema, a number that is a safe integer counts as an integer, and so a `1.0` is a `WholeFloat`. Only TimestampConverter puts a `Date` into a value
 * without a schema. As on the JVM, JsonConverter refuses it.
 */
import type { Schema } from './schema.ts';

/** A value with its schema. */
export interface Data {
  /** Undefined if the value has no schema. */
  readonly schema?: Schema | undefined;
  /** The value, or null. */
  readonly value: unknown;
}

/** A header of a record. A name may occur more than once. */
export interface Header extends Data {
  /** The name of the header. */
  readonly name: string;
}

/** What the records of sources and sinks have in common. */
export interface ConnectRecord {
  /** The topic that the record goes to or comes from. A transform may change it. */
  readonly topic: string;
  /** The partition. If a source leaves it out, the key selects it. */
  readonly partition?: number | undefined;
  /** Undefined if the key has no schema. */
  readonly keySchema?: Schema | undefined;
  /** The key. Default: null. */
  readonly key?: unknown;
  /** Undefined if the value has no schema. */
  readonly valueSchema?: Schema | undefined;
  /** The value, or null for a tombstone. */
  readonly value: unknown;
  /** Milliseconds since the epoch. If a source leaves it out, the record gets the time at which it is produced. */
  readonly timestamp?: number | undefined;
  /** The headers, in order. Default: none. */
  readonly headers?: readonly Header[] | undefined;
}

/** A flat object that names a part of a source system, or a position in it. An integer beyond 2^53 is a bigint. */
export type SourceKey = Readonly<Record<string, string | number | bigint | boolean | null>>;

/** How far a source has read. */
export interface SourcePosition {
  /** The part of the source system, such as `{ filename }`. Partitions are compared as JSON text, so keep the order of the properties. */
  readonly sourcePartition: SourceKey;
  /** Where reading must continue once everything up to here is in Kafka, such as `{ position: 120 }`. */
  readonly sourceOffset: SourceKey;
}

/** A record that a source task has read. Without a position, no offset is stored for it. */
export interface SourceRecord extends ConnectRecord, Partial<SourcePosition> {}

/** A partition of a topic. */
export interface TopicPartition {
  /** The name of the topic. */
  readonly topic: string;
  /** The number of the partition. */
  readonly partition: number;
}

/** A place in a partition. */
export interface PartitionOffset extends TopicPartition {
  /** The offset of a record. In a commit, it is that of the next record to read. */
  readonly offset: number;
}

/** A record that a sink task receives. */
export interface SinkRecord extends ConnectRecord {
  /** Where the record is in Kafka, whatever transforms have changed. Offsets are committed for this partition. */
  readonly origin: PartitionOffset;
  /** Whether the producer or the broker has set the timestamp. */
  readonly timestampType: 'CreateTime' | 'LogAppendTime';
}
