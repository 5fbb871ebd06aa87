/**
 * The port for the cluster's topics in the handlers of offset requests.
 */
import type { Uuid } from '@skarab/base';

/** The topics that the broker knows; null for an unknown topic. */
export interface TopicsView {
  topicId(name: string): Uuid | null;
  topicName(id: Uuid): string | null;
  partitionCount(name: string): number | null;
}

/** Whether the client has the permission on a topic that its request needs. */
export type TopicPermission = (topic: string) => boolean;

/** As `TopicPermission`, but returns undefined until the decision is known. */
export type DeferredTopicPermission = (topic: string) => boolean | undefined;
