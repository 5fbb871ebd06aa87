import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { ApiKey } from '@skarab/protocol';
import type { Action } from '../../authorizer.ts';
import { OpaAuthorizer } from './opa-authorizer.ts';

const action: Action = {
  principal: { type: 'User', name: 'alice' },
  host: '10.0.0.1',
  operation: 'WRITE',
  resourceType: 'TOPIC',
  resourceName: 'orders',
  request: {
    apiKey: ApiKey.PRODUCE,
    apiVersion: 13,
    correlationId: 6,
    clientId: 'console-producer',
    listenerName: 'PLAINTEXT',
    securityProtocol: 'PLAINTEXT',
    connectionId: '127.0.0.1:9092-10.0.0.1:33242-0-1',
    clientSoftware: { name: 'apache-kafka-java', version: '4.3.1' },
  },
  audit: 'always',
};
const topic = (resourceName: string): Action => ({ ...action, resourceName });

let queries: object[] = [];
beforeEach(() => {
  queries = [];
});

function opa(answer: () => Promise<boolean>, { allowsOnError = false, maxSize = 100 } = {}) {
  const clock = new ManualClock(0);
  const counts = { allowed: 0, denied: 0, queries: 0, failed: 0 };
  const authorizer = new OpaAuthorizer({
    query: (input) => {
      queries.push(input);
      return answer();
    },
    superUsers: new Set(['User:root']),
    allowsOnError,
    cache: { maxSize, lifetimeMs: 60_000 },
    metrics: {
      onDecided: (isAllowed) => void counts[isAllowed ? 'allowed' : 'denied']++,
      onQuery: () => void counts.queries++,
      onFailedQuery: () => void counts.failed++,
    },
    clock,
    logger: silentLogger,
  });
  return { authorizer, clock, counts };
}

test('sends the document of the JVM plugin', async () => {
  const { authorizer } = opa(async () => true);
  await authorizer.authorize(action);
  const { resourceName: _, ...anyTopic } = action;
  await authorizer.authorizeByResourceType(anyTopic);

  // Recorded from opa-authorizer 1.5.1 with Kafka 4.3.1.
  const requestContext = {
    clientAddress: '/10.0.0.1',
    clientInformation: { softwareName: 'apache-kafka-java', softwareVersion: '4.3.1' },
    connectionId: '127.0.0.1:9092-10.0.0.1:33242-0-1',
    header: {
      name: { clientId: 'console-producer', correlationId: 6, requestApiKey: 0, requestApiVersion: 13 },
      headerVersion: 2,
    },
    listenerName: 'PLAINTEXT',
    principal: { principalType: 'User', name: 'alice' },
    securityProtocol: 'PLAINTEXT',
  };

  const pattern = { resourceType: 'TOPIC', name: 'orders', patternType: 'LITERAL', unknown: false };
  const asked = { resourcePattern: pattern, operation: 'WRITE', logIfAllowed: true, logIfDenied: true };
  assert.deepEqual(queries, [
    { requestContext, action: { ...asked, resourceReferenceCount: 1 } },
    {
      requestContext,
      action: {
        ...asked,
        resourcePattern: { ...pattern, name: '', patternType: 'PREFIXED' },
        resourceReferenceCount: 0,
      },
    },
  ]);
});

test('queries once for simultaneous actions, and again after the expiry', async () => {
  const { authorizer, clock, counts } = opa(async () => true);
  assert.deepEqual(await Promise.all([authorizer.authorize(action), authorizer.authorize(action)]), [true, true]);
  assert.equal(authorizer.authorize(action), true);
  assert.equal(queries.length, 1);
  clock.advance(60_000);
  assert.equal(await authorizer.authorize(action), true);
  assert.deepEqual(counts, { allowed: 3, denied: 0, queries: 2, failed: 0 });
});

test('forgets the decision that was used least recently', async () => {
  const { authorizer } = opa(async () => true, { maxSize: 2 });
  for (const name of ['a', 'b', 'a', 'c']) await authorizer.authorize(topic(name));
  assert.equal(authorizer.authorize(topic('a')), true);
  assert.notEqual(typeof authorizer.authorize(topic('b')), 'boolean');
});

test('denies while queries fail, or allows if so configured, and queries again', async () => {
  for (const allowsOnError of [false, true]) {
    let isDown = true;
    const answer = () => (isDown ? Promise.reject(new Error('connection refused')) : Promise.resolve(!allowsOnError));
    const { authorizer, counts } = opa(answer, { allowsOnError });
    assert.equal(await authorizer.authorize(action), allowsOnError);
    isDown = false;
    assert.equal(await authorizer.authorize(action), !allowsOnError);
    assert.equal(counts.failed, 1);
  }
});

test('allows super users everything without a query', () => {
  const { authorizer } = opa(async () => false);
  assert.equal(authorizer.authorize({ ...action, principal: { type: 'User', name: 'root' } }), true);
  assert.equal(queries.length, 0);
});

test('runs a bounded number of queries at once, and fails those that have waited too long', async () => {
  const respond: (() => void)[] = [];
  const { authorizer, clock } = opa(() => new Promise((resolve) => respond.push(() => resolve(true))));
  const decisions = Array.from({ length: 100 }, (_, i) => authorizer.authorize(topic(`t${i}`)));
  assert.equal(respond.length, 32);
  for (const one of respond.splice(0)) one();
  await Promise.all(decisions.slice(0, 32));
  await new Promise(setImmediate);
  assert.equal(respond.length, 32);
  clock.advance(10_001);
  for (const one of respond.splice(0)) one();
  assert.equal((await Promise.all(decisions)).filter((isAllowed) => isAllowed).length, 64);
});
