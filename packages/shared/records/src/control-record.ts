/**
 * Control records: the markers that end transactions, and the control records of KRaft.
 *
 * This module encodes and decodes their keys, and the value of end transaction markers, which the log needs. The values
 * of KRaft's control records are messages of `@skarab/protocol` and passed through as bytes.
 * Layout: key = version int16, type int16; marker value = version int16, coordinatorEpoch int32.
 * Source: org.apache.kafka.common.record.internal.ControlRecordType and EndTransactionMarker.
 */
import { CorruptDataError, readInt16, readInt32, writeInt16, writeInt32 } from '@skarab/base';
import { type BatchOptions, buildBatch } from './batch-builder.ts';
import type { DecodedRecord, SimpleRecord } from './record.ts';

/** `UNKNOWN` stands for types that a later Kafka version added; readers must skip them. */
export const ControlRecordType = {
  ABORT: 0,
  COMMIT: 1,
  LEADER_CHANGE: 2,
  SNAPSHOT_HEADER: 3,
  SNAPSHOT_FOOTER: 4,
  KRAFT_VERSION: 5,
  KRAFT_VOTERS: 6,
  UNKNOWN: -1,
} as const;
export type ControlRecordType = (typeof ControlRecordType)[keyof typeof ControlRecordType];

/** The types that end a transaction. */
export type EndTransactionType = typeof ControlRecordType.ABORT | typeof ControlRecordType.COMMIT;

/** The outcome of a transaction, and the epoch of the coordinator that decided it. */
export interface EndTransactionMarker {
  readonly type: EndTransactionType;
  readonly coordinatorEpoch: number;
}

/** A control record with its encoded value. */
export interface ControlRecord {
  readonly type: ControlRecordType;
  readonly value: Uint8Array;
}

const KEY_SIZE = 4;
const MARKER_SIZE = 6;

export function encodeControlRecordKey(type: ControlRecordType): Uint8Array {
  const key = new Uint8Array(KEY_SIZE);
  writeInt16(key, 2, type);
  return key;
}

/**
 * Parses the key of a control record.
 *
 * @throws CorruptDataError if the key is too short or its version is negative. Additional fields of later versions are
 * ignored.
 */
export function parseControlRecordType(key: Uint8Array | null): ControlRecordType {
  if (key === null || key.length < KEY_SIZE) {
    throw new CorruptDataError(
      `Invalid value size found for control record key. Must have at least ${KEY_SIZE} bytes, but found only ${key?.length ?? 0}`,
    );
  }
  const version = readInt16(key, 0);
  if (version < 0) throw new CorruptDataError(`Invalid version found for control record: ${version}`);
  return controlRecordTypeOf(readInt16(key, 2));
}

function controlRecordTypeOf(id: number): ControlRecordType {
  return Object.values(ControlRecordType).find((type) => type === id) ?? ControlRecordType.UNKNOWN;
}

function encodeEndTransactionMarkerValue(coordinatorEpoch: number): Uint8Array {
  const value = new Uint8Array(MARKER_SIZE);
  writeInt32(value, 2, coordinatorEpoch);
  return value;
}

/**
 * Parses an end transaction marker; null if the record has another type.
 *
 * @throws CorruptDataError for a damaged key or value.
 */
export function parseEndTransactionMarker(record: Pick<DecodedRecord, 'key' | 'value'>): EndTransactionMarker | null {
  const type = parseControlRecordType(record.key);
  if (type !== ControlRecordType.ABORT && type !== ControlRecordType.COMMIT) return null;
  const { value } = record;
  if (value === null || value.length < MARKER_SIZE) {
    throw new CorruptDataError(`End transaction marker has ${value?.length ?? 0} bytes, expected ${MARKER_SIZE}`);
  }
  const version = readInt16(value, 0);
  if (version < 0) throw new CorruptDataError(`Invalid version found for end transaction marker: ${version}`);
  return { type, coordinatorEpoch: readInt32(value, 2) };
}

export interface ControlBatchOptions extends Pick<BatchOptions, 'baseOffset' | 'partitionLeaderEpoch'> {
  readonly timestamp: number;
}

/** Builds one batch of KRaft control records. */
export function buildControlBatch(options: ControlBatchOptions, records: readonly ControlRecord[]): Uint8Array {
  const simple = records.map((record) => simpleRecord(record, options.timestamp));
  return buildBatch({ ...options, isControlBatch: true, records: simple });
}

/** Builds the batch that ends a producer's transaction in one partition. */
export function buildEndTransactionMarkerBatch(
  options: ControlBatchOptions & EndTransactionMarker & { readonly producerId: number; readonly producerEpoch: number },
): Uint8Array {
  const value = encodeEndTransactionMarkerValue(options.coordinatorEpoch);
  return buildBatch({
    ...options,
    isControlBatch: true,
    isTransactional: true,
    records: [simpleRecord({ type: options.type, value }, options.timestamp)],
  });
}

function simpleRecord({ type, value }: ControlRecord, timestamp: number): SimpleRecord {
  return { timestamp, key: encodeControlRecordKey(type), value };
}
