/**
 * A log position as offset and epoch. A position also identifies the snapshot that contains all records before it.
 *
 * Source: org.apache.kafka.server.common.OffsetAndEpoch, org.apache.kafka.snapshot.Snapshots.
 */

/** A position in the log. It serves both as the end of a log and as the ID of a snapshot that ends there. */
export interface OffsetAndEpoch {
  /** One past the last record. */
  readonly offset: number;
  /** Epoch of the last record. */
  readonly epoch: number;
}

/** The snapshot written by formatting: it contains the initial voters and the bootstrap records (KIP-1170). */
export const BOOTSTRAP_SNAPSHOT_ID: OffsetAndEpoch = { offset: 0, epoch: 0 };

/** Suffix of finished snapshots. */
export const SNAPSHOT_SUFFIX = '.checkpoint';
/** Suffix of snapshots that are being written. */
export const PARTIAL_SUFFIX = '.checkpoint.part';
/** Suffix of snapshots that are about to be deleted. */
export const DELETED_SUFFIX = '.checkpoint.deleted';

const OFFSET_WIDTH = 20;
const EPOCH_WIDTH = 10;
const FILE_NAME = /^(\d{20})-(\d{10})(?:-\d+)?(\.checkpoint|\.checkpoint\.part|\.checkpoint\.deleted)$/;

/** Orders by offset, then by epoch. */
export function compareOffsetAndEpoch(a: OffsetAndEpoch, b: OffsetAndEpoch): number {
  return a.offset - b.offset || a.epoch - b.epoch;
}

/** Returns the snapshot's file name without its suffix. */
export function snapshotName({ offset, epoch }: OffsetAndEpoch): string {
  return `${String(offset).padStart(OFFSET_WIDTH, '0')}-${String(epoch).padStart(EPOCH_WIDTH, '0')}`;
}

/** Parses the name of a snapshot file; returns null for other files. */
export function parseSnapshotFileName(
  name: string,
): { readonly id: OffsetAndEpoch; readonly state: 'finished' | 'partial' | 'deleted' } | null {
  const match = FILE_NAME.exec(name);
  if (match === null) return null;
  const id = { offset: Number(match[1]), epoch: Number(match[2]) };
  if (match[3] === SNAPSHOT_SUFFIX) return { id, state: 'finished' };
  return { id, state: match[3] === PARTIAL_SUFFIX ? 'partial' : 'deleted' };
}
