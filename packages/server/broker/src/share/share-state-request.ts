/** Builds share coordinator requests that each cover one share partition. */
import type { Uuid } from '@skarab/base';
import type { SharePartitionRequest, ShareStateRequest, ShareStateRequestKind } from '@skarab/coordinator';

/** Group and topic of a share partition. The partition index is part of the request data. */
export interface ShareStateKey {
  readonly groupId: string;
  readonly topicId: Uuid;
}

export function buildShareStateRequest<K extends ShareStateRequestKind>(
  { groupId, topicId }: ShareStateKey,
  data: SharePartitionRequest<K>,
): ShareStateRequest<K> {
  return { groupId, topics: [{ topicId, partitions: [data] }] } as unknown as ShareStateRequest<K>;
}
