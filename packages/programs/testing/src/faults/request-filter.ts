/** Selects the requests that a fault applies to and, within each request, the topics and partitions that fail. */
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
   * Only requests of clients with this `client.id`. If this is not set, the fault matches all clients except followers
   * that replicate from a leader.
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

/**
 * Splits a request into the selected topics and partitions and the rest. Returns undefined if the filter selects the
 * whole request.
 */
export function partsOf(filter: RequestFilter, request: object, nameOf: TopicNames): RequestSelection | undefined {
  const isSelected = topicPredicate(filter);
  // Do not split a request of an incremental fetch session, because it does not list all partitions that its response
  // may contain.
  if (isSelected === undefined || ('sessionEpoch' in request && Number(request.sessionEpoch) > 0)) return undefined;
  const isOther: TopicPredicate = (topic, partition) => !isSelected(topic, partition);
  const others = selectTopics(request, { isSelected: isOther, keepsOthers: true, nameOf }).value;
  return {
    failing: selectTopics(request, { isSelected, keepsOthers: false, nameOf }).value,
    // Make the rest of a Fetch respond immediately, as Kafka does if a partition has an error. Also keep it from
    // opening a fetch session, because that session would lack the failed partition.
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
