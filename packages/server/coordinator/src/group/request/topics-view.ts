/** The interface through which the handlers of offset requests look up the cluster's topics. */
import type { Uuid } from '@skarab/base';

/** Looks up the topics that the broker knows. The methods return null for an unknown topic. */
export interface TopicsView {
  topicId(name: string): Uuid | null;
  topicName(id: Uuid): string | null;
  partitionCount(name: string): number | null;
}

/** Whether the client is authorized to use a topic in its request. */
export type TopicPermission = (topic: string) => boolean;

/** Like `TopicPermission`, but returns undefined while the authorization result is pending. */
export type DeferredTopicPermission = (topic: string) => boolean | undefined;
