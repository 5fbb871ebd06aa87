import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Uuid, ZERO_UUID } from '@skarab/base';
import type { ClientMetricsSubscription } from '@skarab/config';
import { ErrorCode, newPushTelemetryRequest, type PushTelemetryRequest } from '@skarab/protocol';
import { ClientMetricsManager, type InstanceSubscription } from './client-metrics-manager.ts';

const ID: Uuid = 'MkU3OEVBNTcwNTJENDM2Qg';
const START_MS = 1_000_000_000;

class Scene {
  readonly manager = new ClientMetricsManager(1000);
  readonly client = { connectionId: 'c1', attributes: new Map([['client_id', 'orders-1']]) };

  constructor(subscriptions: Readonly<Record<string, Partial<ClientMetricsSubscription>>> = { s: {} }) {
    for (const [name, subscription] of Object.entries(subscriptions)) this.update(name, subscription);
  }

  update(name: string, subscription: Partial<ClientMetricsSubscription>): void {
    this.manager.update(name, { metrics: ['*'], intervalMs: 1000, patterns: new Map(), ...subscription });
  }

  get(atMs: number): InstanceSubscription | ErrorCode {
    return this.manager.get(ID, this.client, START_MS + atMs);
  }

  subscribed(atMs = 0): InstanceSubscription {
    const subscription = this.get(atMs);
    assert(typeof subscription !== 'number');
    return subscription;
  }

  push(atMs: number, request: Partial<PushTelemetryRequest>): ErrorCode {
    const message = newPushTelemetryRequest({ clientInstanceId: ID, ...request });
    return this.manager.push(message, this.client, START_MS + atMs);
  }
}

test('a client gets the metrics of all matching subscriptions, and the shortest interval', () => {
  const scene = new Scene({
    producers: { metrics: ['a.', 'b.'], intervalMs: 5000, patterns: new Map([['client_id', 'orders-.']]) },
    all: { metrics: ['b.', 'c.'], intervalMs: 9000 },
    prefixOnly: { metrics: ['d.'], intervalMs: 100, patterns: new Map([['client_id', 'orders']]) },
    unknown: { metrics: ['e.'], intervalMs: 100, patterns: new Map([['client_source_port', '.*']]) },
  });
  const { metrics, intervalMs } = scene.subscribed();
  assert.deepEqual([metrics, intervalMs], [['c.', 'b.', 'a.'], 5000], 'in the order of Java’s HashSet');
});

test('a client that matches no subscription returns after five minutes', () => {
  const { metrics, intervalMs } = new Scene({}).subscribed();
  assert.deepEqual([metrics, intervalMs], [[], 300_000]);
});

test('returns THROTTLING_QUOTA_EXCEEDED for requests before the interval has passed', () => {
  const scene = new Scene();
  const { id } = scene.subscribed();
  assert.equal(scene.get(999), ErrorCode.THROTTLING_QUOTA_EXCEEDED);
  assert.equal(scene.push(500, { subscriptionId: id }), ErrorCode.NONE, 'the first push may be early');
  assert.equal(scene.push(1499, { subscriptionId: id }), ErrorCode.THROTTLING_QUOTA_EXCEEDED);
  assert.equal(scene.push(1500, { subscriptionId: id }), ErrorCode.NONE);
});

test('a changed subscription has another ID, which the client can request at once', () => {
  const scene = new Scene();
  const { id } = scene.subscribed();
  scene.update('s', { metrics: ['a.'] });
  assert.equal(scene.push(500, { subscriptionId: id }), ErrorCode.UNKNOWN_SUBSCRIPTION_ID);
  const changed = scene.subscribed(501);
  assert.notEqual(changed.id, id);
  assert.equal(scene.push(1500, { subscriptionId: changed.id }), ErrorCode.NONE);
});

test('rejects malformed pushes', () => {
  const scene = new Scene();
  const subscriptionId = scene.subscribed().id;
  assert.equal(scene.push(0, { clientInstanceId: ZERO_UUID }), ErrorCode.INVALID_REQUEST);
  assert.equal(scene.push(0, { subscriptionId, compressionType: 5 }), ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
  const metrics = Buffer.alloc(1001);
  assert.equal(scene.push(1000, { subscriptionId, metrics }), ErrorCode.TELEMETRY_TOO_LARGE);
});

test('the last push of a client is never too early, and the only one after which no other is accepted', () => {
  const scene = new Scene();
  const subscriptionId = scene.subscribed().id;
  assert.equal(scene.push(0, { subscriptionId }), ErrorCode.NONE);
  assert.equal(scene.push(1, { subscriptionId, terminating: true }), ErrorCode.NONE);
  assert.equal(scene.push(5000, { subscriptionId }), ErrorCode.INVALID_REQUEST);
});

test('forgets a client when its connection is closed or it has been silent for three intervals', () => {
  const scene = new Scene({ s: { intervalMs: 30_000 } });
  scene.subscribed();
  scene.manager.onConnectionClosed('c1');
  assert.equal(scene.manager.instanceCount, 0);
  scene.subscribed(1);
  scene.manager.get('AAAAAAAAAAAAAAAAAAAABA', { ...scene.client, connectionId: 'c2' }, START_MS + 90_001);
  assert.equal(scene.manager.instanceCount, 1);
});

test('keeps at most 16,384 clients', () => {
  const { manager, client } = new Scene();
  for (let i = 0; i < 16_400; i++) {
    const id = Buffer.alloc(16);
    id.writeInt32BE(i + 2, 12);
    manager.get(id.toString('base64url'), client, START_MS);
  }
  assert.equal(manager.instanceCount, 16_384);
});
