/** What the dead letter writers of one broker share: the topics, a limit on their memory, and their counts. */
import { type Clock, ConcurrencyLimits, getOrInsert, type Logger } from '@skarab/base';
import type { DeadLetterTopics } from './dead-letter-topics.ts';

/** The counts of one group, since the start of the broker. */
export interface DeadLetterCounts {
  appendedRecords: number;
  requests: number;
  failedRequests: number;
  /** Records that were archived without a dead letter. */
  lostRecords: number;
  /** Dead letters that lack the copy that their group asks for. */
  uncopiedRecords: number;
}

/** A writer that has work to do. */
export interface BusyWriter {
  readonly groupId: string;
  readonly pendingRecords: number;
}

export const BATCHES_PER_BROKER = 4;
const MAX_COUNTED_GROUPS = 10_000;

export class DeadLetterQueues {
  readonly topics: Pick<DeadLetterTopics, 'targetOf' | 'append' | 'isDeleted'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Limits the batches in memory by target broker, so that a slow broker does not delay the letters for others. */
  readonly batches = new ConcurrencyLimits(BATCHES_PER_BROKER);
  readonly busyWriters = new Set<BusyWriter>();
  readonly counts = new Map<string, DeadLetterCounts>();
  /** True once the broker stops. */
  isClosed = false;

  constructor(topics: DeadLetterQueues['topics'], clock: Clock, logger: Logger) {
    this.topics = topics;
    this.clock = clock;
    this.logger = logger;
  }

  countsOf(groupId: string): DeadLetterCounts {
    const { counts } = this;
    if (counts.size === MAX_COUNTED_GROUPS && !counts.has(groupId)) counts.delete(counts.keys().next().value!);
    const zero = () => ({ appendedRecords: 0, requests: 0, failedRequests: 0, lostRecords: 0, uncopiedRecords: 0 });
    return getOrInsert(counts, groupId, zero);
  }
}
