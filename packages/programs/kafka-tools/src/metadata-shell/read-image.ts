/**
 * Builds a metadata image from a snapshot, or from a segment of the metadata log.
 * Source: org.apache.kafka.metadata.util.SnapshotFileReader.
 */
import { decodeMetadataRecord, type MetadataImage, MetadataStateMachine } from '@skarab/metadata';
import { SegmentFile } from '../segment-file.ts';

/**
 * @throws StateError if the file cannot be read.
 * @throws CorruptDataError if the file is corrupt.
 */
export function readImage(path: string): MetadataImage {
  using file = new SegmentFile(path);
  const metadata = new MetadataStateMachine();
  for (const { batch } of file.batchesFrom(0)) {
    if (batch.isControlBatch) continue;
    metadata.apply({
      baseOffset: batch.baseOffset,
      lastOffset: batch.lastOffset,
      epoch: batch.partitionLeaderEpoch,
      appendTimestampMs: batch.maxTimestamp,
      sizeInBytes: batch.sizeInBytes,
      records: Array.from(batch.records(), ({ value }) => decodeMetadataRecord(value!)),
    });
    metadata.commitTo(batch.lastOffset);
  }
  return metadata.stable;
}
