/**
 * Encodes produce and fetch requests for one batch, so that they can be sent many times. It also locates the error
 * codes in their responses.
 *
 * To find the position of a field, it encodes a message twice with different values and compares the bytes. This works
 * for every API version. Responses arrive in the order of the requests, so a frame can always use the same correlation
 * ID.
 */
import { Buffer } from 'node:buffer';
import {
  type EncodeBody,
  type ErrorCode,
  encodeFetchRequest,
  encodeFetchResponse,
  encodeProduceRequest,
  encodeProduceResponse,
  encodeRequestFrame,
  encodeResponseFrame,
  fetchApi,
  newFetchableTopicResponse,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newFetchRequestFetchTopic,
  newFetchResponse,
  newFetchResponsePartitionData,
  newPartitionProduceData,
  newPartitionProduceResponse,
  newProduceRequest,
  newProduceResponse,
  newTopicProduceData,
  newTopicProduceResponse,
  produceApi,
} from '@skarab/protocol';
import { BatchBuilder } from '@skarab/records';
import type { TopicName } from './topics.ts';

/** If a batch is larger than this, the requests share its memory instead of copying it. */
const MAX_COPIED_BYTES = 32 * 1024;
const LENGTH_BYTES = 4;
const REQUEST_TIMEOUT_MS = 30_000;
const FETCH_WAIT_MS = 500;
const RECORD_VALUE_BYTES = 1024;
const CLIENT_ID = 'raw-load';

/** A batch without a producer ID, so that it can be appended any number of times. */
export interface ReadyBatch {
  readonly bytes: Uint8Array;
  readonly recordCount: number;
}

/** Returns a batch of at most `size` bytes, filled with as many records of 1 KiB as fit, or with one smaller record. */
export function buildReadyBatch(size: number, timestamp: number): ReadyBatch {
  const builder = new BatchBuilder({}, size);
  const record = (valueBytes: number): { timestamp: number; key: null; value: Buffer } => ({
    timestamp,
    key: null,
    value: Buffer.alloc(valueBytes, 'skarab'),
  });
  const full = record(RECORD_VALUE_BYTES);
  while (builder.uncompressedSizeInBytes + builder.sizeOf(full) <= size) builder.append(full);
  if (builder.recordCount === 0) {
    const overhead = builder.uncompressedSizeInBytes + builder.sizeOf(record(0));
    // Leave two bytes of room. With a longer value, the varint lengths of the value and of the record can each take a
    // second byte.
    builder.append(record(Math.max(0, size - overhead - 2)));
  }
  return { bytes: builder.build(), recordCount: builder.recordCount };
}

export interface RequestTarget {
  readonly topic: TopicName;
  readonly partition: number;
  readonly version: number;
  readonly correlationId: number;
}

/** Returns a produce request in pieces, to be sent one after another. */
export function produceFrame(target: RequestTarget, acks: number, batch: ReadyBatch): readonly Uint8Array[] {
  const { topic, partition: index, version, correlationId } = target;
  const partitionData = [newPartitionProduceData({ index, records: batch.bytes })];
  const topicData = [newTopicProduceData({ ...topic, partitionData })];
  const request = newProduceRequest({ acks, timeoutMs: REQUEST_TIMEOUT_MS, topicData });
  const header = { requestApiKey: produceApi.key, requestApiVersion: version, correlationId, clientId: CLIENT_ID };
  const chunks = encodeRequestFrame(header, encodeProduceRequest, request) as Uint8Array[];
  return batch.bytes.length <= MAX_COPIED_BYTES ? [Buffer.concat(chunks)] : chunks;
}

/** A fetch request for one batch. */
export interface FetchFrame {
  readonly bytes: Buffer;
  /** Overwrites the fetch offset. */
  seek(offset: number): void;
}

export function fetchFrame(target: RequestTarget, batch: ReadyBatch): FetchFrame {
  const encoded = (offset: bigint): Buffer => encodeFetch(target, offset, batch.bytes.length);
  const bytes = encoded(0n);
  const lowByte = firstDifference(bytes, encoded(1n));
  return { bytes, seek: (offset) => void bytes.writeBigInt64BE(BigInt(offset), lowByte - 7) };
}

function encodeFetch(target: RequestTarget, fetchOffset: bigint, maxBytes: number): Buffer {
  const { topic, partition, version, correlationId } = target;
  const requested = newFetchRequestFetchPartition({ partition, fetchOffset, partitionMaxBytes: maxBytes });
  const request = newFetchRequest({
    maxWaitMs: FETCH_WAIT_MS,
    minBytes: 1,
    maxBytes,
    sessionEpoch: -1,
    topics: [newFetchRequestFetchTopic({ topic: topic.name, topicId: topic.topicId, partitions: [requested] })],
  });
  const header = { requestApiKey: fetchApi.key, requestApiVersion: version, correlationId, clientId: CLIENT_ID };
  return Buffer.concat(encodeRequestFrame(header, encodeFetchRequest, request) as Uint8Array[]);
}

export interface ExpectedResponse {
  /** Positions of the error codes (int16), counted from after the length field. All codes must be 0. */
  readonly errorCodePositions: readonly number[];
  /** The minimum size of a valid response. A shorter response lacks the requested batch. */
  readonly minBytes: number;
}

export function expectedProduceResponse({ topic, partition: index, version }: RequestTarget): ExpectedResponse {
  const encoded = (errorCode: ErrorCode): Buffer => {
    const partitionResponses = [newPartitionProduceResponse({ index, errorCode })];
    const responses = [newTopicProduceResponse({ ...topic, partitionResponses })];
    return encodeResponse(produceApi.key, version, encodeProduceResponse, newProduceResponse({ responses }));
  };
  const good = encoded(0);
  return { errorCodePositions: [errorPosition(good, encoded(1))], minBytes: 0 };
}

export function expectedFetchResponse(target: RequestTarget, batch: ReadyBatch): ExpectedResponse {
  const { topic, partition: partitionIndex, version } = target;
  const encoded = (errorCode: ErrorCode, partitionErrorCode: ErrorCode): Buffer => {
    const partition = newFetchResponsePartitionData({
      partitionIndex,
      errorCode: partitionErrorCode,
      records: batch.bytes,
    });
    const responses = [
      newFetchableTopicResponse({ topic: topic.name, topicId: topic.topicId, partitions: [partition] }),
    ];
    return encodeResponse(fetchApi.key, version, encodeFetchResponse, newFetchResponse({ errorCode, responses }));
  };
  const good = encoded(0, 0);
  return {
    errorCodePositions: [errorPosition(good, encoded(1, 0)), errorPosition(good, encoded(0, 1))],
    minBytes: batch.bytes.length,
  };
}

function encodeResponse<M>(key: number, version: number, encode: EncodeBody<M>, message: M): Buffer {
  return Buffer.concat(encodeResponseFrame(0, key, version, encode, message) as Uint8Array[]);
}

/**
 * Returns the position of the error code, counted from after the length field. The frames `good` and `bad` have the
 * error codes 0 and 1, so they differ in the code's low byte.
 */
const errorPosition = (good: Buffer, bad: Buffer): number => firstDifference(good, bad) - 1 - LENGTH_BYTES;

/** Returns the first position at which two frames of equal length differ. */
function firstDifference(a: Buffer, b: Buffer): number {
  const position = a.findIndex((byte, index) => byte !== b[index]);
  if (a.length !== b.length || position < 0) throw new Error('the frames do not differ in a fixed-size field');
  return position;
}
