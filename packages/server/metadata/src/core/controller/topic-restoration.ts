/**
 * An extension of CreateTopics that `skarab rebuild-tiered` uses to restore a topic from remote storage.
 *
 * The extension sets the topic ID, because the object keys in remote storage contain the topic's former ID. It also
 * sets the leader epoch, because a client ignores a leader whose epoch is lower than that of a record that the client
 * has already read.
 */
import type { Uuid } from '@skarab/base';
import { RESTORE_LEADER_EPOCH, RESTORE_TOPIC_ID } from '@skarab/config';
import { type CreatableTopic, ErrorCode } from '@skarab/protocol';
import { isReservedDirectory } from '../directory-id.ts';
import type { TopicsImage } from '../image/topics-image.ts';
import { failure } from './decision.ts';
import type { Planned } from './partition-planner.ts';
import type { CreateTopicsAccess } from './request-context.ts';

interface Restoration {
  /** The requested topic, without the entries that belong to the restore extension. */
  readonly topic: CreatableTopic;
  /** The ID of the topic to restore; undefined for an ordinary new topic. */
  readonly topicId: Uuid | undefined;
  readonly leaderEpoch: number;
}

export function planRestoration(
  topic: CreatableTopic,
  access: CreateTopicsAccess,
  topics: TopicsImage,
): Planned<Restoration> {
  const configs = topic.configs.filter(({ name }) => name !== RESTORE_TOPIC_ID && name !== RESTORE_LEADER_EPOCH);
  if (configs.length === topic.configs.length) return { plan: { topic, topicId: undefined, leaderEpoch: 0 } };
  // Choosing the ID needs an extra permission, because it gives access to the remote records of the former topic.
  if (access.mayRestore !== true)
    return {
      error: failure(
        ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
        'Restoring a topic requires CREATE on the cluster, and a request of its own.',
      ),
    };

  const textOf = (wanted: string): string => topic.configs.find(({ name }) => name === wanted)?.value ?? '';
  const topicId = textOf(RESTORE_TOPIC_ID) as Uuid;
  const epoch = textOf(RESTORE_LEADER_EPOCH);
  if (!/^[\w-]{21}[AQgw]$/.test(topicId) || isReservedDirectory(topicId) || !/^\d{1,9}$/.test(epoch)) {
    const message = `${RESTORE_TOPIC_ID} must be a topic ID, and ${RESTORE_LEADER_EPOCH} a leader epoch.`;
    return { error: failure(ErrorCode.INVALID_CONFIG, message) };
  }
  if (topics.byId.has(topicId))
    return { error: failure(ErrorCode.TOPIC_ALREADY_EXISTS, `A topic with the ID ${topicId} already exists.`) };
  return { plan: { topic: { ...topic, configs }, topicId, leaderEpoch: Number(epoch) } };
}
