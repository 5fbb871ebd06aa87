import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import {
  consumerGroupHeartbeatApi,
  findCoordinatorApi,
  type MetadataRequest,
  metadataApi,
  newConsumerGroupHeartbeatRequest,
  newFindCoordinatorRequest,
  newMetadataRequest,
  newMetadataRequestTopic,
} from '@skarab/protocol';
import type { AnyApiHandler } from '../dispatch/api-handler.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import { MetadataCache } from './metadata-cache.ts';
import { withTopicsOnDemand } from './topics-on-demand.ts';

/** Handlers that count their requests, and a creation that ends when the test calls `settle`. */
function setUp() {
  const clock = new ManualClock(0);
  const created: string[] = [];
  const { promise: settled, resolve: settle } = Promise.withResolvers<void>();
  const creation = {
    isEnabled: true,
    request: (names: readonly string[]) => void created.push(...names),
    whenSettled: () => settled,
  };

  let handled = 0;
  const deps = { metadata: new MetadataCache(), creation, whenVisible: () => Promise.resolve(), clock };
  const apis = [metadataApi, consumerGroupHeartbeatApi, findCoordinatorApi];
  const handlers = withTopicsOnDemand(
    apis.map((api) => ({ api, handle: () => ({ handled: ++handled }) }) as AnyApiHandler),
    deps,
  );

  const context = {
    isAuthorized: (_operation: string, _type: string, name: string) => name !== 'secret',
    isAuthorizedForCluster: () => false,
  } as unknown as RequestContext;
  const [metadata, heartbeat, findCoordinator] = handlers.map(
    (handler) => (request: object) => handler.handle(context, request),
  );

  return {
    clock,
    created,
    settle,
    handled: () => handled,
    metadata: metadata!,
    heartbeat: heartbeat!,
    findCoordinator: findCoordinator!,
  };
}

function requestFor(...names: readonly string[]): MetadataRequest {
  return newMetadataRequest({ topics: names.map((name) => newMetadataRequestTopic({ name })) });
}

test('handles a request once its missing topics have been created', async () => {
  const { created, settle, handled, metadata } = setUp();
  const response = metadata(requestFor('a', 'b', 'a', 'not a name!', 'secret'));
  await new Promise(setImmediate);
  assert.deepEqual([created, handled()], [['a', 'b'], 0]);
  settle();
  assert.deepEqual(await response, { handled: 1 });
});

test('handles a request after ten seconds even if the creation is still in flight', async () => {
  const { clock, handled, metadata } = setUp();
  const response = metadata(requestFor('a'));
  clock.advance(9999);
  await new Promise(setImmediate);
  assert.equal(handled(), 0);
  clock.advance(1);
  assert.deepEqual(await response, { handled: 1 });
});

test('creates nothing if the client does not allow it', () => {
  const { created, metadata } = setUp();
  assert.deepEqual(metadata({ ...requestFor('a'), allowAutoTopicCreation: false }), { handled: 1 });
  assert.deepEqual(created, []);
});

test('creates the topics to which a consumer subscribes, and the internal topic of its coordinator', async () => {
  const { created, settle, heartbeat, findCoordinator } = setUp();
  settle();
  assert.deepEqual(await findCoordinator(newFindCoordinatorRequest({ keyType: 0 })), { handled: 1 });
  assert.deepEqual(await heartbeat(newConsumerGroupHeartbeatRequest({ subscribedTopicNames: ['a'] })), { handled: 2 });
  assert.deepEqual(heartbeat(newConsumerGroupHeartbeatRequest()), { handled: 3 });
  assert.deepEqual(created, ['__consumer_offsets', 'a']);
});
