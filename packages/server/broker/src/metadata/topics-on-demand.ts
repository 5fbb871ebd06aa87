/**
 * Creates the missing topics of a request before its handler runs, so that clients of a test can start in any order.
 *
 * These requests create topics:
 * - Metadata, unless the client forbids it with `allowAutoTopicCreation`.
 * - The heartbeats of consumers and share consumers that subscribe to topics by name.
 * - FindCoordinator, which creates internal topics.
 *
 * If the creation fails or takes too long, the handler responds as usual.
 */
import { type Clock, reasonInvalidTopicName, withDeadline } from '@skarab/base';
import type { RequestOrigin } from '@skarab/metadata';
import {
  ApiKey,
  type ConsumerGroupHeartbeatRequest,
  type FindCoordinatorRequest,
  type MetadataRequest,
  type ShareGroupHeartbeatRequest,
} from '@skarab/protocol';
import { originOf } from '../controller/access.ts';
import type { AnyApiHandler } from '../dispatch/api-handler.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import type { AutoTopicCreation } from './auto-topic-creation.ts';
import { CONSUMER_OFFSETS_TOPIC, SHARE_GROUP_STATE_TOPIC, TRANSACTION_STATE_TOPIC } from './internal-topics.ts';
import type { MetadataCache } from './metadata-cache.ts';

interface TopicsOnDemandDependencies {
  readonly metadata: MetadataCache;
  readonly creation: Pick<AutoTopicCreation, 'isEnabled' | 'request' | 'whenSettled'>;
  /** Resolves once all committed metadata is visible to clients. */
  readonly whenVisible: () => Promise<void>;
  readonly clock: Clock;
}

/** The longest wait for a topic to be created. It is shorter than the request timeouts of clients. */
const MAX_WAIT_MS = 10_000;
/** The internal topics, indexed by the key type of a FindCoordinator request. */
const COORDINATOR_TOPICS = [CONSUMER_OFFSETS_TOPIC, TRANSACTION_STATE_TOPIC, SHARE_GROUP_STATE_TOPIC];

/** Maps an API key to a function that returns the names of the user topics in a request of that API. */
const REQUESTED_TOPICS: Readonly<Record<number, (request: object) => readonly (string | null)[] | null>> = {
  [ApiKey.METADATA]: (request) => {
    const { allowAutoTopicCreation, topics } = request as MetadataRequest;
    return allowAutoTopicCreation ? (topics ?? []).map(({ name }) => name) : [];
  },
  [ApiKey.CONSUMER_GROUP_HEARTBEAT]: (request) => (request as ConsumerGroupHeartbeatRequest).subscribedTopicNames,
  [ApiKey.SHARE_GROUP_HEARTBEAT]: (request) => (request as ShareGroupHeartbeatRequest).subscribedTopicNames,
};

/** Wraps the handlers, so that the topics that a request needs are created before it is handled. */
export function withTopicsOnDemand(
  handlers: readonly AnyApiHandler[],
  deps: TopicsOnDemandDependencies,
): AnyApiHandler[] {
  return handlers.map((handler) => {
    const { key } = handler.api;
    if (key !== ApiKey.FIND_COORDINATOR && REQUESTED_TOPICS[key] === undefined) return handler;
    return {
      ...handler,
      handle: (context, request) => {
        const missing = missingTopics(deps, context, key, request);
        if (missing.length === 0) return handler.handle(context, request);
        return create(deps, missing, originOf(context)).then(() => handler.handle(context, request));
      },
    };
  });
}

/** Returns the topics that a request needs but that do not exist. Leaves out topics that the client may not create. */
function missingTopics(
  { metadata, creation }: TopicsOnDemandDependencies,
  context: RequestContext,
  apiKey: number,
  request: object,
): string[] {
  const isMissing = (name: string | null | undefined): name is string =>
    typeof name === 'string' && metadata.topic(name) === undefined;
  if (apiKey === ApiKey.FIND_COORDINATOR)
    return [COORDINATOR_TOPICS[(request as FindCoordinatorRequest).keyType]].filter(isMissing);
  if (!creation.isEnabled) return [];
  const missing = new Set((REQUESTED_TOPICS[apiKey]?.(request) ?? []).filter(isMissing));
  const mayCreate = (name: string): boolean =>
    context.isAuthorized('DESCRIBE', 'TOPIC', name, 'never') &&
    (context.isAuthorizedForCluster('CREATE', 'never') || context.isAuthorized('CREATE', 'TOPIC', name, 'never'));
  return [...missing].filter((name) => reasonInvalidTopicName(name) === null && mayCreate(name));
}

/** Creates the topics. Resolves once clients can use them, or after `MAX_WAIT_MS`. */
async function create(
  { creation, whenVisible, clock }: TopicsOnDemandDependencies,
  names: readonly string[],
  client: RequestOrigin,
): Promise<void> {
  creation.request(names, client);
  await withDeadline(clock, MAX_WAIT_MS, creation.whenSettled(names).then(whenVisible), () => {});
}
