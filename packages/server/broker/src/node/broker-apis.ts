/**
 * Creates a broker's API handlers, and the two components that call them: the dispatcher for network requests, and the
 * local client for requests from this process.
 */
import { nodeAuthorizer } from '../config/node-authorizer.ts';
import { whenVisible, withVisibleChanges } from '../controller/visible-changes.ts';
import { Dispatcher } from '../dispatch/dispatcher.ts';
import { LocalClient } from '../dispatch/local-client.ts';
import { ServedApis } from '../dispatch/served-apis.ts';
import { FetchSessionCache } from '../fetch/fetch-session-cache.ts';
import { StreamsTopicCreation } from '../metadata/streams-topic-creation.ts';
import { withTopicsOnDemand } from '../metadata/topics-on-demand.ts';
import { ClientQuotas } from '../quota/client-quotas.ts';
import { quotaWindowsOf } from '../quota/quota-windows.ts';
import { withTracing } from '../tracing/traced-handlers.ts';
import { brokerHandlers } from './broker-handlers.ts';
import type { BrokerOptions, CoordinatorDependencies } from './broker-stages.ts';

const FETCH_SESSION_EVICTION_MS = 120_000;

export interface BrokerApis {
  readonly dispatcher: Dispatcher;
  readonly localClient: LocalClient;
  readonly quotas: ClientQuotas;
  readonly sessions: FetchSessionCache;
}

export function createBrokerApis(options: BrokerOptions, deps: CoordinatorDependencies): BrokerApis {
  const { config, controller, committedOffset, intercept, topicsOnDemand = false } = options;
  const { metrics, clock, random, logger } = options;
  const { metadata, autoTopicCreation, replication, coordinators, publisher, requests, framePool } = deps;
  const { clientMetrics, spans } = deps;
  const { current } = config;
  const quotas = new ClientQuotas({
    image: () => metadata.image.clientQuotas,
    windows: quotaWindowsOf(current),
    clock,
  });
  const authorizer = nodeAuthorizer({ config: current, acls: () => metadata.image.acls, metrics, clock, logger });

  const visibility = {
    committedOffset,
    whenPublished: (offset: number) => publisher.whenPublished(offset),
    clock,
    logger,
  };
  const sessions = new FetchSessionCache(
    current.get('max.incremental.fetch.session.cache.slots'),
    random,
    FETCH_SESSION_EVICTION_MS,
  );
  const apis = new ServedApis(current.get('unstable.api.versions.enable'));

  const handlers = brokerHandlers({
    ...options,
    ...deps,
    apis,
    authorizer,
    quotas,
    controller: withVisibleChanges(controller, visibility),
    sessions,
    streamsTopicCreation: new StreamsTopicCreation(
      (request, client) => requests.createTopics(request, client),
      clock,
      logger,
    ),
  });

  const onDemand = { metadata, creation: autoTopicCreation, whenVisible: () => whenVisible(visibility), clock };
  const served = topicsOnDemand ? withTopicsOnDemand(handlers, onDemand) : handlers;
  const tracing = spans && { spans, metadata, replicas: replication.replicas, clock };
  apis.register(tracing === undefined ? served : withTracing(served, tracing));

  const dispatcher = new Dispatcher({
    apis,
    authorizer,
    framePool,
    quotas,
    clock,
    logger,
    metrics,
    ...(intercept !== undefined && { intercept }),
  });

  dispatcher.onConnectionClosed(({ id }) => coordinators.shareConsumers.sessions.onDisconnected(id));
  if (clientMetrics !== undefined) dispatcher.onConnectionClosed(({ id }) => clientMetrics.onConnectionClosed(id));
  const localClient = new LocalClient(apis, current.listeners.interBroker.name, clock, logger);
  return { dispatcher, localClient, quotas, sessions };
}
