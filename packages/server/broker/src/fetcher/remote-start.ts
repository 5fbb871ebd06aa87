/**
 * Finds where a follower should restart its log when the records that it needs next are only in remote storage.
 *
 * The follower starts right after a remote segment. It takes over that segment's leader epochs and producer state, and
 * fetches only the later records.
 * Source: kafka.server.TierStateMachine; KIP-405, KIP-1023.
 */
import { StateError } from '@skarab/base';
import type { RemoteSegment } from '@skarab/tiered';
import type { Partition } from '../replica/partition.ts';
import type { LeaderQueries } from './leader-queries.ts';

const EARLIEST_LOCAL_TIMESTAMP = -4;
const EARLIEST_PENDING_UPLOAD_TIMESTAMP = -6;

/**
 * Returns where the follower's log should start, or undefined if the follower can fetch all missing records from the
 * leader's disk. If `skipsTiered` is set, an empty follower skips all records in remote storage, even those that are
 * still on the leader's disk.
 *
 * @throws StateError if no suitable segment is known yet.
 * @throws ApiError if the leader returns an error.
 * @throws TransportError if a request to the leader fails.
 */
export async function findRemoteStart(
  partition: Partition,
  leader: LeaderQueries,
  { leaderStartOffset, skipsTiered }: { readonly leaderStartOffset: number; readonly skipsTiered: boolean },
): Promise<RemoteSegment | undefined> {
  const pendingOffset =
    skipsTiered && partition.log.isEmpty ? await leader.offset(EARLIEST_PENDING_UPLOAD_TIMESTAMP) : -1;
  const offset = pendingOffset >= 0 ? pendingOffset : await leader.offset(EARLIEST_LOCAL_TIMESTAMP);
  if (offset <= Math.max(leaderStartOffset, partition.log.stagedEndOffset)) return undefined;
  if (partition.remote === undefined || !partition.log.config.isTiered)
    throw new StateError(
      'The leader has moved records to remote storage; restart this broker with the same rsm.config.* settings',
    );

  for (const segment of partition.remote.startingPoints(partition, offset)) {
    // It is enough to compare the segment's last epoch: a log that has the segment's last record in the same epoch also
    // has all records before it.
    const epoch = segment.epochs.findLast(({ startOffset }) => startOffset < segment.nextOffset)?.epoch ?? 0;
    const end = await leader.endOfEpoch(epoch);
    if (end.epoch === epoch && end.endOffset >= segment.nextOffset) return segment;
  }

  throw new StateError(`No remote segment of the leader's log is known that ends at or after offset ${offset}`);
}
