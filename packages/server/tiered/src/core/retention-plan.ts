/**
 * Decides what the leader of a partition deletes from remote storage.
 *
 * Retention itself only raises the log start offset. A segment is deleted once the log start offset has passed the
 * segment's end and is durable.
 * Source: RemoteLogManager.RLMExpirationTask.
 */
import type { Steps, Uuid } from '@skarab/base';
import type { LogConfig } from '@skarab/config';
import type { Piece, RemoteLog } from './remote-log.ts';
import { type RemoteSegment, SegmentState } from './remote-segment.ts';

/** The state of the leader's log. */
export interface RetainedLog {
  readonly config: Pick<LogConfig, 'delete' | 'retentionBytes' | 'retentionMs'>;
  readonly logStartOffset: number;
  readonly highWatermark: number;
  /** Returns the size of the local records from an offset on. */
  readonly localBytesFrom: (offset: number) => number;
  readonly nowMs: number;
}

/** What the leader knows about its remote segments, in addition to their metadata. */
export interface Leader {
  readonly leaderEpoch: number;
  /**
   * True shortly after the election, while an upload by the previous leader may still complete. Unfinished segments
   * must not be deleted yet, because the upload would then leave an orphaned object.
   */
  readonly isNew: boolean;
  /** All local records of the log up to this offset are also in finished remote segments. */
  readonly highestRemoteOffset: number;
  /** The IDs of the segment copies that this leader attempted and that have definitely failed. */
  readonly failed: ReadonlySet<Uuid>;
  /** The finished copies that the store has lost, or that lack records of the log. */
  readonly faulty: { has(id: Uuid): boolean };
  readonly isBeingCopied: (id: Uuid) => boolean;
}

interface RemoteGarbage {
  /** The oldest segments that must be deleted. */
  readonly segments: readonly RemoteSegment[];
  /** The number and total size of all segments that must be deleted, including those left for a later round. */
  readonly count: number;
  readonly bytes: number;
  /** The size of all segments whose copy has finished. */
  readonly storedBytes: number;
}

const SEGMENTS_PER_STEP = 1000;
/** The maximum number of segments deleted in one retention round. The rest wait for the next round. */
const MAX_DELETIONS = 1000;

/**
 * Returns the log start offset that `retention.ms` and `retention.bytes` require.
 *
 * No record is counted twice for `retention.bytes`. If a record has a remote copy, only that copy counts. Otherwise the
 * record counts in its local segment.
 */
export function* retainedFrom(remote: RemoteLog, log: RetainedLog): Steps<number> {
  const { config, logStartOffset, highWatermark } = log;
  if (!config.delete) return logStartOffset;

  let visited = 0;
  let excess = Number.NEGATIVE_INFINITY;
  if (config.retentionBytes >= 0) {
    let size = 0;
    let countedOffset = logStartOffset;
    for (const piece of remote.piecesFrom(logStartOffset)) {
      size += sizeOf(piece);
      countedOffset = piece.nextOffset;
      if (++visited % SEGMENTS_PER_STEP === 0) yield;
    }
    excess = size + log.localBytesFrom(countedOffset) - config.retentionBytes;
  }

  let startOffset = logStartOffset;
  for (const piece of remote.piecesFrom(logStartOffset)) {
    if (piece.nextOffset > highWatermark || !(isExpired(piece.segment, log) || excess >= sizeOf(piece))) break;
    excess -= sizeOf(piece);
    startOffset = piece.nextOffset;
    if (++visited % SEGMENTS_PER_STEP === 0) yield;
  }

  return startOffset;
}

/**
 * Estimates the size of a piece from its fraction of the segment's offsets, because the metadata has only the size of
 * the whole segment.
 */
function sizeOf({ segment, startOffset, nextOffset }: Piece): number {
  return Math.floor((segment.size * (nextOffset - startOffset)) / (segment.nextOffset - segment.startOffset));
}

/**
 * Returns the remote segments that no replica needs any more, and that can therefore be deleted. `log.logStartOffset`
 * must be durable.
 */
export function* findGarbage(remote: RemoteLog, log: RetainedLog, leader: Leader): Steps<RemoteGarbage> {
  const garbage = { segments: [] as RemoteSegment[], count: 0, bytes: 0, storedBytes: 0 };
  let visited = 0;
  for (const segment of remote.table.all()) {
    if (segment.state !== SegmentState.COPY_STARTED) garbage.storedBytes += segment.size;
    if (isGarbage(segment, remote, log, leader)) {
      if (garbage.count++ < MAX_DELETIONS) garbage.segments.push(segment);
      garbage.bytes += segment.size;
    }
    if (++visited % SEGMENTS_PER_STEP === 0) yield;
  }
  return garbage;
}

function isGarbage(segment: RemoteSegment, remote: RemoteLog, log: RetainedLog, leader: Leader): boolean {
  const { id, state, startOffset, nextOffset, epochs } = segment;
  if (state === SegmentState.DELETE_STARTED || leader.failed.has(id)) return true;
  // Keep a segment that is being copied. Also keep a segment with a later epoch than this leader's, because that epoch
  // shows that this leader is stale.
  if (leader.isBeingCopied(id) || epochs.some(({ epoch }) => epoch > leader.leaderEpoch)) return false;
  if (state === SegmentState.COPY_STARTED && leader.isNew) return false;
  if (nextOffset <= log.logStartOffset) return true;
  const from = Math.max(startOffset, log.logStartOffset);
  // Keep a faulty copy until other copies cover its records, because an operator may still be able to restore it. Once
  // they do, delete it. Otherwise readers could still choose the faulty copy, since the metadata lists it.
  if (leader.faulty.has(id) && remote.copiedUntil(from, nextOffset, leader.faulty) === nextOffset) return true;
  // A former leader may still complete this unfinished copy, and followers would then rely on it. So delete the copy
  // only when other segments have its records.
  const isReplaced = (): boolean => nextOffset <= leader.highestRemoteOffset + 1 && remote.covers(from, nextOffset);
  if (state === SegmentState.COPY_STARTED && isReplaced()) return true;
  // If the log lost a segment's records in an unclean election, keep the segment until it expires. Another unclean
  // election may bring back the replica that had those records.
  return log.config.delete && isExpired(segment, log) && remote.hasLost(segment);
}

function isExpired({ maxTimestamp }: RemoteSegment, { config, nowMs }: RetainedLog): boolean {
  return config.retentionMs >= 0 && maxTimestamp >= 0 && nowMs - maxTimestamp > config.retentionMs;
}
