/**
 * Formats the records of __remote_log_metadata as Kafka's tools print them. Source: RemoteLogMetadataSerde and the
 * classes that it returns.
 */
import { StateError, type Uuid } from '@skarab/base';
import {
  decodeRemoteLogSegmentMetadataRecord,
  decodeRemoteLogSegmentMetadataSnapshotRecord,
  decodeRemoteLogSegmentMetadataUpdateRecord,
  decodeRemotePartitionDeleteMetadataRecord,
  Reader,
  StorageRecordType,
} from '@skarab/protocol';

const SEGMENT_STATES = [
  'COPY_SEGMENT_STARTED',
  'COPY_SEGMENT_FINISHED',
  'DELETE_SEGMENT_STARTED',
  'DELETE_SEGMENT_FINISHED',
];
const PARTITION_STATES = ['DELETE_PARTITION_MARKED', 'DELETE_PARTITION_STARTED', 'DELETE_PARTITION_FINISHED'];

interface Partition {
  readonly name: string;
  readonly id: Uuid;
  readonly partition: number;
}

/** @throws KafkaError if the record cannot be decoded. */
export function remoteLogMetadataText(value: Uint8Array): string {
  const reader = new Reader(value);
  const frameVersion = reader.unsignedVarint();
  if (frameVersion !== 1)
    throw new StateError(
      `Could not deserialize metadata record due to unknown frame version ${frameVersion}(only frame version 1 is supported)`,
    );

  const type = reader.unsignedVarint();
  const version = reader.unsignedVarint();

  switch (type) {
    case StorageRecordType.REMOTE_LOG_SEGMENT_METADATA_RECORD: {
      const record = decodeRemoteLogSegmentMetadataRecord(reader, version);
      return objectText('RemoteLogSegmentMetadata', {
        remoteLogSegmentId: segmentIdText(record.remoteLogSegmentId),
        startOffset: record.startOffset,
        endOffset: record.endOffset,
        brokerId: record.brokerId,
        maxTimestampMs: record.maxTimestampMs,
        eventTimestampMs: record.eventTimestampMs,
        segmentLeaderEpochs: epochsText(record.segmentLeaderEpochs),
        segmentSizeInBytes: record.segmentSizeInBytes,
        customMetadata: customMetadataText(record.customMetadata),
        state: SEGMENT_STATES[record.remoteLogSegmentState],
        txnIdxEmpty: record.txnIndexEmpty,
      });
    }
    case StorageRecordType.REMOTE_LOG_SEGMENT_METADATA_UPDATE_RECORD: {
      const record = decodeRemoteLogSegmentMetadataUpdateRecord(reader, version);
      return objectText('RemoteLogSegmentMetadataUpdate', {
        remoteLogSegmentId: segmentIdText(record.remoteLogSegmentId),
        customMetadata: customMetadataText(record.customMetadata),
        state: SEGMENT_STATES[record.remoteLogSegmentState],
        eventTimestampMs: record.eventTimestampMs,
        brokerId: record.brokerId,
      });
    }
    case StorageRecordType.REMOTE_PARTITION_DELETE_METADATA_RECORD: {
      const record = decodeRemotePartitionDeleteMetadataRecord(reader, version);
      return objectText('RemotePartitionDeleteMetadata', {
        topicPartition: partitionText(record.topicIdPartition),
        state: PARTITION_STATES[record.remotePartitionDeleteState],
        eventTimestampMs: record.eventTimestampMs,
        brokerId: record.brokerId,
      });
    }
    case StorageRecordType.REMOTE_LOG_SEGMENT_METADATA_SNAPSHOT_RECORD: {
      const record = decodeRemoteLogSegmentMetadataSnapshotRecord(reader, version);
      return objectText('RemoteLogSegmentMetadataSnapshot', {
        segmentId: record.segmentId,
        startOffset: record.startOffset,
        endOffset: record.endOffset,
        maxTimestampMs: record.maxTimestampMs,
        segmentLeaderEpochs: epochsText(record.segmentLeaderEpochs),
        segmentSizeInBytes: record.segmentSizeInBytes,
        customMetadata: customMetadataText(record.customMetadata),
        state: SEGMENT_STATES[record.remoteLogSegmentState],
        txnIdxEmpty: record.txnIndexEmpty,
      });
    }
    default:
      throw new StateError(`Unknown metadata id ${type}`);
  }
}

function objectText(name: string, fields: Readonly<Record<string, unknown>>): string {
  const texts = Object.entries(fields).map(([field, value]) => `${field}=${value}`);
  return `${name}{${texts.join(', ')}}`;
}

const partitionText = ({ name, id, partition }: Partition): string => `${id}:${name}-${partition}`;

function segmentIdText({ id, topicIdPartition }: { readonly id: Uuid; readonly topicIdPartition: Partition }): string {
  return objectText('RemoteLogSegmentId', { topicIdPartition: partitionText(topicIdPartition), id });
}

function epochsText(epochs: readonly { readonly leaderEpoch: number; readonly offset: bigint }[]): string {
  const sorted = epochs.toSorted((a, b) => a.leaderEpoch - b.leaderEpoch);
  return `{${sorted.map(({ leaderEpoch, offset }) => `${leaderEpoch}=${offset}`).join(', ')}}`;
}

function customMetadataText(bytes: Uint8Array | null): string {
  return bytes === null ? 'Optional.empty' : `Optional[CustomMetadata{${bytes.length} bytes}]`;
}
