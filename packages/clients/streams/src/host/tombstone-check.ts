/**
 * Decides whether a store may have missed tombstones (compare KIP-1259).
 *
 * Suppose that a store has the key `eve` at offset 100, and its member is stopped. A tombstone for `eve` is appended at
 * offset 120. Compaction removes it after `delete.retention.ms`. Reading on from offset 100 would keep `eve` for ever.
 *
 * That needs two things: offsets after the checkpoint are missing from the log, and the store was last at the end of
 * the log at least `delete.retention.ms` ago. So an old store is kept if nothing that it lacks was compacted, and a
 * young one is kept in any case.
 */
import { partitionName } from '@skarab/base';
import type { TopicPartition } from '@skarab/client';
import type { TopicInspector } from './topic-inspector.ts';

/** The part of `delete.retention.ms` that is trusted. The rest is a margin for clocks that differ. */
const TRUSTED_PART = 0.9;

/**
 * Call this when offsets are missing from the log of a store that was at its end `ageMs` ago. It returns why tombstones
 * may be among them, or undefined if none can be. `assumedMs` applies if `delete.retention.ms` cannot be read.
 *
 * @throws KafkaError, which is retriable.
 */
export async function explainGap(
  topics: TopicInspector,
  place: TopicPartition,
  ageMs: number,
  assumedMs = 0,
): Promise<string | undefined> {
  const [configs] = await topics.configsOf([place.topic]);
  const retentionMs = configs?.['delete.retention.ms'];
  if (Math.abs(ageMs) < Number(retentionMs ?? assumedMs) * TRUSTED_PART) return undefined;
  const reason =
    retentionMs === undefined
      ? 'its delete.retention.ms cannot be read without an ACL for DESCRIBE_CONFIGS'
      : `the local state is older than its delete.retention.ms of ${retentionMs}`;
  return `${partitionName(place)} may have lost tombstones in a compaction, and ${reason}`;
}
