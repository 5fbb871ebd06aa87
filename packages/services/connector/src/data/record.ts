/**
 * Records as connectors, transforms and converters see them.
 *
 * If a value has a schema, the schema's type defines its JavaScript representation. A schemaless value is null, a
 * boolean, a string, a number, a bigint (for an integer beyond 2^53), a Uint8Array, an array, or a plain object. A
 * missing struct property counts as null. Records and values are immutable; a transform returns a copy.
 *
 * A schemaless number that is a safe integer counts as an integer, so `1.0` is represented as a `WholeFloat`. Only
 * TimestampConverter puts a `Date` into a schemaless value, and as on the JVM, JsonConverter rejects it.
 */
import type { TopicPartition } from '@skarab/base';
import type { Schema } from './schema.ts';

/** A value with its schema. */
export interface Data {
  /** The schema, or undefined for a schemaless value. */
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
  /** The Kafka partition. If a source omits it, the producer chooses it from the key. */
  readonly partition?: number | undefined;
  /** The key's schema, or undefined for a schemaless key. */
  readonly keySchema?: Schema | undefined;
  /** The key. Default: null. */
  readonly key?: unknown;
  /** The value's schema, or undefined for a schemaless value. */
  readonly valueSchema?: Schema | undefined;
  /** The value, or null for a tombstone. */
  readonly value: unknown;
  /** Milliseconds since the epoch. If a source leaves it out, the record gets the time at which it is produced. */
  readonly timestamp?: number | undefined;
  /** The headers, in order. Default: none. */
  readonly headers?: readonly Header[] | undefined;
}

/** A source partition or source offset: a flat object of primitive values. An integer beyond 2^53 is a bigint. */
export type SourceKey = Readonly<Record<string, string | number | bigint | boolean | null>>;

/** A source partition with an offset in it, which says how far a source has read. */
export interface SourcePosition {
  /**
   * The source partition, such as `{ filename }`. Partitions are compared as JSON strings, so always use the same
   * property order.
   */
  readonly sourcePartition: SourceKey;
  /**
   * The source offset, such as `{ position: 120 }`. Once this record and all earlier ones are in Kafka, a restarted
   * task resumes from this offset.
   */
  readonly sourceOffset: SourceKey;
}

/**
 * A record that a source task has read. If it has no source partition and source offset, the worker stores no offset
 * for it.
 */
export interface SourceRecord extends ConnectRecord, Partial<SourcePosition> {}

/** An offset in a topic partition. */
export interface PartitionOffset extends TopicPartition {
  /** The offset of a record. In a commit, it is the offset of the next record to read. */
  readonly offset: number;
}

/**
 * An offset together with the log that it belongs to. An offset alone is ambiguous: a recreated topic, and a partition
 * that an unclean election has truncated, use the same offsets for other records.
 */
export interface LogPosition extends PartitionOffset {
  /** The ID of the topic. It is undefined if the broker reports none. */
  readonly topicId?: string | undefined;
  /** The leader epoch of the record. In a commit, it is that of the record before `offset`. Undefined if unknown. */
  readonly leaderEpoch?: number | undefined;
  /**
   * The offset and original timestamp of the last record before a stored position. A log that was restored from a
   * backup can repeat its leader epochs, and is recognized by a newer record at this offset.
   */
  readonly lastRecord?: { readonly offset: number; readonly timestamp: number } | undefined;
  /** A string that `flush` can commit with the group's offset, and that `committedOffsets` returns. */
  readonly metadata?: string | undefined;
}

/** Where a record of a sink comes from. */
export interface RecordOrigin extends LogPosition {
  /** The record's timestamp in milliseconds, from before any transform. */
  readonly timestamp?: number | undefined;
}

/** A record that a sink task receives. */
export interface SinkRecord extends ConnectRecord {
  /**
   * The record's original topic, partition and offset, from before any transform. Offsets are committed for this
   * partition.
   */
  readonly origin: RecordOrigin;
  /** Who set the timestamp: the producer (CreateTime) or the broker (LogAppendTime). */
  readonly timestampType: 'CreateTime' | 'LogAppendTime';
}
