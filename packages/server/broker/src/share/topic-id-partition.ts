/**
 * A partition identified by topic ID, as in the requests of share consumers.
 */
import type { Uuid } from '@skarab/base';

export interface TopicIdPartition {
  readonly topicId: Uuid;
  /** Null if the topic ID is unknown. */
  readonly topic: string | null;
  readonly partition: number;
}
