/**
 * Computes where a follower must truncate its log, given where an epoch ends in its leader's log.
 *
 * After a leader change, a follower may have records that the new leader never got. The follower's high watermark lags
 * behind the leader's, so truncating to it could delete acknowledged records. Leader epochs give the exact point,
 * because two logs with the same epoch at an offset are identical up to that offset.
 *
 * ```
 *  offset     0 ……… 10 ……… 15 ……… 18
 *  leader     epoch 1 │ epoch 2 ………………│
 *  follower   epoch 1 ………………│
 * ```
 * The follower fetches from offset 15 with its last epoch, 1. The leader responds that epoch 1 ends at offset 10. The
 * follower removes offsets 10 to 14, and fetches the leader's records instead.
 *
 * Source: kafka.server.AbstractFetcherThread.getOffsetTruncationState; KIP-101, KIP-279.
 */
import type { EpochEndOffset } from '@skarab/log';

interface TruncatedLog {
  readonly stagedEndOffset: number;
  endOffsetForEpoch(epoch: number): EpochEndOffset | null;
}

/**
 * Returns the offset from which `log` may differ from the leader's log. In the leader's log, the epoch `leader.epoch`
 * ends at `leader.endOffset`. If the follower does not have that epoch, only the follower's later epochs are truncated.
 * The next fetch then shows whether more must be truncated.
 */
export function truncationPoint(log: TruncatedLog, leader: EpochEndOffset): number {
  const own = log.endOffsetForEpoch(leader.epoch);
  if (own === null) return Math.min(leader.endOffset, log.stagedEndOffset);
  if (own.epoch !== leader.epoch) return Math.min(own.endOffset, log.stagedEndOffset);
  return Math.min(own.endOffset, leader.endOffset, log.stagedEndOffset);
}
