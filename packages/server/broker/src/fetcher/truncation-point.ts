/**
 * Computes where a follower must truncate its log, given where an epoch ends in its leader's log.
 *
 * Source: kafka.server.AbstractFetcherThread.getOffsetTruncationState; KIP-101, KIP-279.
 */
import type { EpochEndOffset } from '@skarab/log';

interface TruncatedLog {
  readonly stagedEndOffset: number;
  endOffsetForEpoch(epoch: number): EpochEndOffset | null;
}

/**
 * Returns the offset from which `log` may differ from the leader's log, in which the epoch `leader.epoch` ends at `leader.endOffset`.
 * If the follower does not know that epoch, only its later epochs are truncated, and the next fetch shows whether that is enough.
 */
export function truncationPoint(log: TruncatedLog, leader: EpochEndOffset): number {
  const own = log.endOffsetForEpoch(leader.epoch);
  if (own === null) return Math.min(leader.endOffset, log.stagedEndOffset);
  if (own.epoch !== leader.epoch) return Math.min(own.endOffset, log.stagedEndOffset);
  return Math.min(own.endOffset, leader.endOffset, log.stagedEndOffset);
}
