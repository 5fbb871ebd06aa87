/**
 * The share session of one member. It holds the partitions that the member fetches, in serving order, and tracks which
 * partitions the next response must include.
 *
 * Source: org.apache.kafka.server.share.session.ShareSession, CachedSharePartition, ShareSessionContext.
 */
import { partitionKeyOf } from '@skarab/base';
import type { TopicIdPartition } from './topic-id-partition.ts';

/** The epochs of requests that start and end a session. */
export const INITIAL_EPOCH = 0;
export const FINAL_EPOCH = -1;
const MAX_EPOCH = 0x7fffffff;

/** Returns the epoch of the next request in a session. */
export function nextEpoch(epoch: number): number {
  return epoch === MAX_EPOCH ? 1 : epoch + 1;
}

interface SessionPartition {
  readonly at: TopicIdPartition;
  /** Whether the next response must include the partition even if it has no records and no error. */
  mustInclude: boolean;
}

export class ShareSession {
  readonly groupId: string;
  readonly memberId: string;
  readonly #partitions = new Map<string, SessionPartition>();
  epoch = nextEpoch(INITIAL_EPOCH);

  constructor(groupId: string, memberId: string, partitions: readonly TopicIdPartition[]) {
    this.groupId = groupId;
    this.memberId = memberId;
    for (const at of partitions) this.#partitions.set(partitionKeyOf(at), { at, mustInclude: false });
  }

  get partitions(): TopicIdPartition[] {
    return [...this.#partitions.values()].map(({ at }) => at);
  }

  /** Adds and removes the partitions that an incremental fetch request lists. */
  update(added: readonly TopicIdPartition[], forgotten: readonly TopicIdPartition[]): void {
    for (const at of added)
      if (!this.#partitions.has(partitionKeyOf(at)))
        this.#partitions.set(partitionKeyOf(at), { at, mustInclude: true });
    for (const at of forgotten) this.#partitions.delete(partitionKeyOf(at));
  }

  /**
   * Returns whether a response includes a partition. Moves partitions with records to the end, so that the others are
   * served first next time.
   */
  include(at: TopicIdPartition, hasRecords: boolean, isError: boolean): boolean {
    const key = partitionKeyOf(at);
    const known = this.#partitions.get(key);
    const isIncluded = hasRecords || isError || known?.mustInclude === true;
    if (known === undefined) return isIncluded;
    known.mustInclude = isError;
    if (hasRecords) {
      this.#partitions.delete(key);
      this.#partitions.set(key, known);
    }
    return isIncluded;
  }
}
