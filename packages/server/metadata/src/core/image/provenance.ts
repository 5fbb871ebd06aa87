/**
 * The position in the log at which an image was taken.
 *
 * Source: org.apache.kafka.image.MetadataProvenance.
 */

export interface MetadataProvenance {
  /** Offset of the last record in the image; -1 for the empty image. */
  readonly lastContainedOffset: number;
  readonly lastContainedEpoch: number;
  readonly lastContainedLogTimeMs: number;
  /** Whether the image ends at a batch boundary, which snapshots require. */
  readonly isOffsetBatchAligned: boolean;
}

export const EMPTY_PROVENANCE: MetadataProvenance = {
  lastContainedOffset: -1,
  lastContainedEpoch: -1,
  lastContainedLogTimeMs: -1,
  isOffsetBatchAligned: false,
};
