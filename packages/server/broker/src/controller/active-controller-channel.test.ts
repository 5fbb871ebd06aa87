import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger, TransportError } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import type { NodeChannel } from '@skarab/connections';
import {
  type BrokerHeartbeatResponse,
  brokerHeartbeatApi,
  ErrorCode,
  newBrokerHeartbeatRequest,
  newBrokerHeartbeatResponse,
} from '@skarab/protocol';
import { type ActiveController, ActiveControllerChannel } from './active-controller-channel.ts';

const request = newBrokerHeartbeatRequest();

/**
 * `responses` has the successive responses of each node, or errors to throw. The node `first` is the active controller.
 */
function channelOver(responses: Record<number, (Error | BrokerHeartbeatResponse)[]>, first: number) {
  const clock = new ManualClock(0);
  /** The nodes to which requests were sent. */
  const requested: number[] = [];
  const timeouts: number[] = [];

  /** Nodes that never respond, each with the function that rejects its pending request. */
  const silent = new Map<number, ((reason: Error) => void) | undefined>();
  let active: ActiveController | 'self' | undefined = { nodeId: first, address: { host: 'h', port: first } };

  const channel = new ActiveControllerChannel({
    active: () => active,
    channelTo: (nodeId) =>
      ({
        send: (_api: unknown, _request: unknown, timeoutMs: number) => {
          requested.push(nodeId);
          timeouts.push(timeoutMs);
          if (silent.has(nodeId)) return new Promise((_resolve, reject) => silent.set(nodeId, reject));
          const response = responses[nodeId]?.shift() ?? new TransportError('DISCONNECTED', 'disconnected');
          return response instanceof Error ? Promise.reject(response) : Promise.resolve(response);
        },
        close: () => silent.get(nodeId)?.(new TransportError('DISCONNECTED', 'closed by this side')),
      }) as Pick<NodeChannel, 'send' | 'close'>,
    attemptTimeoutMs: 500,
    timeoutMs: 1000,
    retryBackoffMs: 100,
    clock,
    logger: silentLogger,
  });

  const elect = (nodeId: number | 'self' | undefined): void => {
    active = typeof nodeId !== 'number' ? nodeId : { nodeId, address: { host: 'h', port: nodeId } };
  };
  return { channel, clock, requested, timeouts, silent, elect };
}

/** Lets promises settle, then advances the clock. */
async function pass(clock: ManualClock, ms: number): Promise<void> {
  await new Promise(setImmediate);
  clock.advance(ms);
  await new Promise(setImmediate);
}

test('retries with the next active controller after NOT_CONTROLLER', async () => {
  const { channel, clock, requested, elect } = channelOver(
    {
      1: [newBrokerHeartbeatResponse({ errorCode: ErrorCode.NOT_CONTROLLER })],
      2: [newBrokerHeartbeatResponse({ isCaughtUp: true })],
    },
    1,
  );
  const response = channel.call(brokerHeartbeatApi, request);
  await pass(clock, 0);
  elect(2);
  await pass(clock, 100);
  assert.equal((await response).isCaughtUp, true);
  assert.deepEqual(requested, [1, 2]);
});

test('abandons a request to an unresponsive controller once another one is active', async () => {
  const { channel, clock, requested, silent, elect } = channelOver(
    { 2: [newBrokerHeartbeatResponse({ isCaughtUp: true })] },
    1,
  );
  silent.set(1, undefined);
  const response = channel.call(brokerHeartbeatApi, request);
  await pass(clock, 0);
  elect(undefined);
  channel.onControllerChange();
  await pass(clock, 100);
  assert.deepEqual(requested, [1], 'there is no other controller yet');
  elect(2);
  channel.onControllerChange();
  await pass(clock, 100);
  assert.equal((await response).isCaughtUp, true);
  assert.deepEqual(requested, [1, 2]);
});

test('retries after connection errors until the request times out', async () => {
  const { channel, clock, requested, timeouts } = channelOver({}, 1);
  const response = channel.call(brokerHeartbeatApi, request);
  response.catch(() => {});
  for (let i = 0; i < 11; i++) await pass(clock, 100);
  await assert.rejects(response, { code: 'REQUEST_TIMED_OUT' });
  assert.equal(requested.length, 10);
  assert.deepEqual([timeouts[0], timeouts.at(-1)], [500, 100], 'an attempt takes at most controller.socket.timeout.ms');
});

test('waits while there is no active controller, and keeps the order of requests', async () => {
  const { channel, clock, elect } = channelOver(
    { 1: [newBrokerHeartbeatResponse({ throttleTimeMs: 1 }), newBrokerHeartbeatResponse({ throttleTimeMs: 2 })] },
    1,
  );
  elect(undefined);
  const responses = Promise.all([channel.call(brokerHeartbeatApi, request), channel.call(brokerHeartbeatApi, request)]);
  await pass(clock, 100);
  elect(1);
  await pass(clock, 100);
  assert.deepEqual(
    (await responses).map(({ throttleTimeMs }) => throttleTimeMs),
    [1, 2],
  );
});

test('fails without a retry if the controller does not support the API', async () => {
  const { channel } = channelOver({ 1: [new TransportError('UNSUPPORTED_VERSION', 'no')] }, 1);
  await assert.rejects(channel.call(brokerHeartbeatApi, request), { code: 'UNSUPPORTED_VERSION' });
});

test('fails with NOT_CONTROLLER once this node is the active controller', async () => {
  const { channel, clock, elect } = channelOver({}, 1);
  const response = channel.call(brokerHeartbeatApi, request);
  response.catch(() => {});
  await pass(clock, 0);
  elect('self');
  await pass(clock, 100);
  await assert.rejects(response, { code: 'NOT_CONTROLLER' });
});

test('rejects requests immediately while 10,000 are pending', async () => {
  const { channel, elect } = channelOver({}, 1);
  elect(undefined);
  const pending = Array.from({ length: 10_000 }, () => channel.call(brokerHeartbeatApi, request));
  for (const response of pending) response.catch(() => {});
  await assert.rejects(channel.call(brokerHeartbeatApi, request), { code: 'REQUEST_TIMED_OUT' });
});
