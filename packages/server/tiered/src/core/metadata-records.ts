/**
 * Encodes and decodes the records of `__remote_log_metadata`, and chooses the partition for each record. The records
 * have no keys, and their values are framed like KRaft metadata records.
 *
 * Source: RemoteLogMetadataSerde, RemoteLogMetadataTopicPartitioner.
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError, type Uuid } from '@skarab/base';
import {
  decodeRemoteLogSegmentMetadataRecord,
  decodeRemoteLogSegmentMetadataUpdateRecord,
  encodeRemoteLogSegmentMetadataRecord,
  encodeRemoteLogSegmentMetadataUpdateRecord,
  Reader,
  type RemoteLogSegmentMetadataRecord,
  StorageRecordType,
  Writer,
} from '@skarab/protocol';
import { partitionForKey } from '@skarab/records';
import { type RemoteSegment, SegmentState, type TopicIdPartition } from './remote-segment.ts';

export { REMOTE_LOG_METADATA_TOPIC } from '@skarab/config';

const FRAME_VERSION = 1;
/** The broker ID that metadata records carry if `skarab rebuild-tiered` wrote them instead of a broker. */
export const NO_BROKER = -1;
const { REMOTE_LOG_SEGMENT_METADATA_RECORD: ADDED, REMOTE_LOG_SEGMENT_METADATA_UPDATE_RECORD: UPDATED } =
  StorageRecordType;

type SegmentUpdate = Pick<RemoteSegment, keyof TopicIdPartition | 'id' | 'state' | 'customMetadata'>;
export type SegmentEvent = RemoteSegment | SegmentUpdate;

/** Returns the partition of the metadata topic that holds the records about a tiered partition. */
export function metadataPartitionOf(topicId: Uuid, partition: number, partitionCount: number): number {
  const id = Buffer.from(topicId, 'base64url');
  const hashOfLong = (position: number): number => id.readInt32BE(position) ^ id.readInt32BE(position + 4);
  // This is Java's Objects.hash of the topic ID's low half, the topic ID's high half, and the partition index.
  const hash = [hashOfLong(8), hashOfLong(0), partition].reduce((sum, part) => (Math.imul(sum, 31) + part) | 0, 1);
  const key = Buffer.alloc(4);
  key.writeInt32BE(hash);
  return partitionForKey(key, partitionCount);
}

/** Encodes the metadata record that announces the current state of a segment. */
export function encodeSegmentEvent(segment: RemoteSegment, brokerId: number, nowMs: number): Uint8Array {
  const { topic: name, topicId, partition, id, state, customMetadata } = segment;
  const update = {
    remoteLogSegmentId: { topicIdPartition: { name, id: topicId, partition }, id },
    brokerId,
    eventTimestampMs: BigInt(nowMs),
    customMetadata,
    remoteLogSegmentState: state,
  };
  const isNew = state === SegmentState.COPY_STARTED;
  const writer = new Writer(256);
  for (const field of [FRAME_VERSION, isNew ? ADDED : UPDATED, 0]) writer.unsignedVarint(field);

  if (!isNew) encodeRemoteLogSegmentMetadataUpdateRecord(writer, update, 0);
  else {
    const record: RemoteLogSegmentMetadataRecord = {
      ...update,
      startOffset: BigInt(segment.startOffset),
      endOffset: BigInt(segment.nextOffset - 1),
      maxTimestampMs: BigInt(Math.floor(segment.maxTimestamp)),
      segmentLeaderEpochs: segment.epochs.map(({ epoch, startOffset }) => ({
        leaderEpoch: epoch,
        offset: BigInt(startOffset),
      })),
      segmentSizeInBytes: segment.size,
      txnIndexEmpty: !segment.hasAborts,
    };
    encodeRemoteLogSegmentMetadataRecord(writer, record, 0);
  }

  return writer.toBytes();
}

/**
 * Decodes the value of a metadata record, which announces a new segment or updates a segment. Returns undefined for the
 * other record types, which JVM Kafka defines but never writes.
 *
 * @throws KafkaError if the value cannot be decoded.
 */
export function decodeSegmentEvent(value: Uint8Array): SegmentEvent | undefined {
  const reader = new Reader(value);
  if (reader.unsignedVarint() !== FRAME_VERSION) throw new CorruptDataError('The record has an unknown frame version');

  const type = reader.unsignedVarint();
  const version = reader.unsignedVarint();
  if (type === UPDATED) return updateOf(decodeRemoteLogSegmentMetadataUpdateRecord(reader, version));
  if (type !== ADDED) return undefined;

  const record = decodeRemoteLogSegmentMetadataRecord(reader, version);
  return {
    ...updateOf(record),
    startOffset: Number(record.startOffset),
    nextOffset: Number(record.endOffset) + 1,
    maxTimestamp: Number(record.maxTimestampMs),
    epochs: record.segmentLeaderEpochs
      .map(({ leaderEpoch, offset }) => ({ epoch: leaderEpoch, startOffset: Number(offset) }))
      .sort((a, b) => a.epoch - b.epoch),
    size: record.segmentSizeInBytes,
    hasAborts: !record.txnIndexEmpty,
    ...(record.brokerId === NO_BROKER && { isRebuilt: true }),
  };
}

function updateOf(
  record: Pick<RemoteLogSegmentMetadataRecord, 'remoteLogSegmentId' | 'remoteLogSegmentState' | 'customMetadata'>,
): SegmentUpdate {
  const { topicIdPartition, id } = record.remoteLogSegmentId;
  return {
    topic: topicIdPartition.name,
    topicId: topicIdPartition.id,
    partition: topicIdPartition.partition,
    id,
    state: record.remoteLogSegmentState as SegmentState,
    // Copy the bytes, because a view would keep the buffer of the whole fetch response in memory.
    customMetadata: record.customMetadata && Uint8Array.from(record.customMetadata),
  };
}
