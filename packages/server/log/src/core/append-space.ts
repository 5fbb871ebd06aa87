/** Checks that the disk has room for an append. See `disk-space.ts`. */
import { REMOTE_LOG_METADATA_TOPIC } from '@skarab/config';
import type { AppendOrigin, RecordBatch } from '@skarab/records';
import type { SpaceUser } from './disk-space.ts';
import { METADATA_TOPIC } from './file-names.ts';
import type { LogState } from './log-state.ts';

/** Consumers need these topics to make progress, and tiered storage needs its topic to free the disk. */
const COORDINATOR_TOPICS: ReadonlySet<string> = new Set([
  '__consumer_offsets',
  '__transaction_state',
  '__share_group_state',
  REMOTE_LOG_METADATA_TOPIC,
]);

interface Append {
  readonly batches: readonly RecordBatch[];
  readonly sizeInBytes: number;
}

/** Counts an append against the free space, or returns false if it does not fit. */
export function claimSpace(state: LogState, { batches, sizeInBytes }: Append, origin: AppendOrigin): boolean {
  if (state.topicPartition.topic === METADATA_TOPIC) return true;
  return state.environment.spaceOf(state.logDir).admit(classify(state, batches, origin), sizeInBytes);
}

function classify(state: LogState, batches: readonly RecordBatch[], origin: AppendOrigin): SpaceUser {
  if (origin === 'replication' && state.isFuture) return 'move';
  if (COORDINATOR_TOPICS.has(state.topicPartition.topic)) return 'coordinator';
  if (origin === 'client') return 'producer';
  return origin === 'replication' && !batches.every(({ isControlBatch }) => isControlBatch)
    ? 'follower'
    : 'coordinator';
}
