/** A client's session for metrics against scripted responses. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KafkaError, seededRandom } from '@skarab/base';
import {
  ErrorCode,
  type GetTelemetrySubscriptionsResponse,
  newGetTelemetrySubscriptionsResponse,
  newPushTelemetryResponse,
  type PushTelemetryRequest,
} from '@skarab/protocol';
import { MetricsSession } from './metrics-session.ts';

const clientInstanceId = 'AAAAAAAAAAAAAAAAAAAAAQ';

class Scene {
  nowMs = 0;
  readonly session = new MetricsSession(seededRandom(1), () => ({ metrics: Buffer.from('m'), compressionType: 0 }));

  /** Waits for the next request and responds to it. Returns when that was and what was sent. */
  exchange(response: object): [atMs: number, request: PushTelemetryRequest] {
    this.nowMs = this.session.nextMs;
    const call = this.session.step(this.nowMs)!;
    assert.equal(this.session.step(this.nowMs), undefined, 'one request at a time');
    call.onResponse(response, this.nowMs);
    return [this.nowMs, call.request as PushTelemetryRequest];
  }

  subscribe(response: Partial<GetTelemetrySubscriptionsResponse> = {}): [number, PushTelemetryRequest] {
    const subscription = { clientInstanceId, subscriptionId: 7, pushIntervalMs: 1000, requestedMetrics: ['*'] };
    return this.exchange(newGetTelemetrySubscriptionsResponse({ ...subscription, ...response }));
  }
}

test('pushes at each interval, the first time after a random part of it, and once more at the end', () => {
  const scene = new Scene();
  assert.equal(scene.subscribe()[0], 0);
  const [firstMs, { subscriptionId, terminating }] = scene.exchange(newPushTelemetryResponse());
  assert.ok(firstMs >= 500 && firstMs < 1500, String(firstMs));
  assert.deepEqual([subscriptionId, terminating], [7, false]);
  assert.equal(scene.exchange(newPushTelemetryResponse())[0], firstMs + 1000);
  assert.equal((scene.session.end()!.request as PushTelemetryRequest).terminating, true);
  assert.equal(scene.session.end(), undefined);
  assert.equal(scene.session.nextMs, Number.POSITIVE_INFINITY);
});

test('asks again after an interval if no metrics are wanted, and pushes nothing at the end', () => {
  const scene = new Scene();
  scene.subscribe({ requestedMetrics: [] });
  assert.equal(scene.session.nextMs, 1000);
  assert.equal(scene.subscribe({ requestedMetrics: [] })[1].clientInstanceId, clientInstanceId);
  assert.equal(scene.session.end(), undefined);
});

test('renews its subscription after an error, at once or after the interval, and gives up after others', () => {
  const afterError = (errorCode: ErrorCode): number => {
    const scene = new Scene();
    scene.subscribe();
    const [atMs] = scene.exchange(newPushTelemetryResponse({ errorCode }));
    return scene.session.nextMs - atMs;
  };
  assert.equal(afterError(ErrorCode.UNKNOWN_SUBSCRIPTION_ID), 0);
  assert.equal(afterError(ErrorCode.TELEMETRY_TOO_LARGE), 1000);
  assert.equal(afterError(ErrorCode.INVALID_RECORD), Number.POSITIVE_INFINITY);
});

test('never asks again if the brokers do not have the API', () => {
  const { session } = new Scene();
  session.step(0)!.onFailure(new KafkaError('UNSUPPORTED_VERSION', 'no version'), 0);
  assert.equal(session.nextMs, Number.POSITIVE_INFINITY);
});
