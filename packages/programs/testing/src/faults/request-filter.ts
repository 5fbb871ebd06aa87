/**
 * Selects the requests that a fault applies to, and the part of them that fails.
 */
import type { RequestContext } from '@skarab/broker';
import type { ApiRequests } from '@skarab/protocol';
import type { RequestSelection } from './faulty-handlers.ts';
import { selectTopics, type TopicPredicate } from './message-topics.ts';
import { namesGroup } from './names-group.ts';

/** Selects requests by what they contain. All conditions must hold. */
export interface RequestFilter<Api extends keyof ApiRequests = keyof ApiRequests> {
  /** Only requests that name this topic, by name or ID. */
  readonly topic?: string;
  /** Only requests that name this partition. APIs without partitions in the request, such as Metadata, never match. */
  readonly partition?: number;
  /** Only requests that name this consumer group, alone or among others. */
  readonly groupId?: string;
  /**
   * Only requests of clients with this `client.id`. Without it, followers that replicate from a leader are not
   * affected.
   */
  readonly clientId?: string;
  /** Only requests that this broker of a cluster receives. */
  readonly brokerId?: number;
  /** Only requests for which the function returns true. Called last, with the decoded request. */
  readonly when?: (request: ApiRequests[Api]) => boolean;
}

/** Returns the name of a topic; undefined if the ID is unknown. */
export type TopicNames = (topicId: string) => string | undefined;

export function matches(
  filter: RequestFilter,
  { clientId }: RequestContext,
  request: object,
  brokerId: number,
  nameOf: TopicNames,
): boolean {
  if (filter.brokerId !== undefined && filter.brokerId !== brokerId) return false;
  if (filter.clientId === undefined ? isFromFollower(request) : filter.clientId !== clientId) return false;
  if (filter.groupId !== undefined && !namesGroup(request, filter.groupId)) return false;
  const isSelected = topicPredicate(filter);
  if (isSelected !== undefined && selectTopics(request, { isSelected, keepsOthers: true, nameOf }).selected === 0)
    return false;
  return filter.when?.(request as ApiRequests[keyof ApiRequests]) ?? true;
}

/** Returns the selected topics and partitions apart from all others; undefined if the filter selects whole requests. */
export function partsOf(filter: RequestFilter, request: object, nameOf: TopicNames): RequestSelection | undefined {
  const isSelected = topicPredicate(filter);
  // A request of an incremental fetch session does not name all partitions of its response.
  if (isSelected === undefined || ('sessionEpoch' in request && Number(request.sessionEpoch) > 0)) return undefined;
  const isOther: TopicPredicate = (topic, partition) => !isSelected(topic, partition);
  const others = selectTopics(request, { isSelected: isOther, keepsOthers: true, nameOf }).value;
  return {
    failing: selectTopics(request, { isSelected, keepsOthers: false, nameOf }).value,
    // As in Kafka, a Fetch responds immediately if a partition has an error. It must not open a fetch session, which
    // would lack the failed partition.
    others: { ...others, ...('maxWaitMs' in others && { maxWaitMs: 0 }), ...('sessionEpoch' in others && NO_SESSION) },
  };
}

const NO_SESSION = { sessionId: 0, sessionEpoch: -1 };

function topicPredicate({ topic, partition }: RequestFilter): TopicPredicate | undefined {
  if (topic === undefined && partition === undefined) return undefined;
  return (name, index) => (topic === undefined || topic === name) && (partition === undefined || partition === index);
}

function isFromFollower(request: object): boolean {
  const { replicaId = -1, replicaState } = request as { replicaId?: number; replicaState?: { replicaId: number } };
  return replicaId >= 0 || (replicaState !== undefined && replicaState.replicaId >= 0);
}
