import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import { rejoining } from './rejoining.ts';

/** Returns node 1 with one replica that is not in the ISR. */
function laggingNode() {
  const clock = new ManualClock(0);
  const registration = { leader: 2, isr: [2, 3], addingReplicas: [] as number[] };
  const replica = { topic: 't', index: 0, isOffline: false, registration, log: { logEndOffset: 0 } };
  const state = { isAlone: false, dnsReason: undefined as string | undefined };
  const reason = rejoining({
    nodeId: 1,
    isAlone: () => state.isAlone,
    names: { reasonToWait: () => state.dnsReason },
    replicas: () => [replica],
    clock,
  });
  return { clock, replica, state, reason };
}

test('a broker waits for its names and the ISR, and then stays ready', () => {
  const { replica, state, reason } = laggingNode();
  state.dnsReason = 'DNS';
  assert.equal(reason(), 'DNS');
  state.dnsReason = undefined;
  assert.equal(reason(), 'the broker is catching up: it is not yet in the ISR of t-0');
  replica.registration.isr = [1, 2, 3];
  assert.equal(reason(), undefined);
  replica.registration.isr = [2];
  assert.equal(reason(), undefined);
});

test('a single node does not wait', () => {
  const { state, reason } = laggingNode();
  state.isAlone = true;
  state.dnsReason = 'DNS';
  assert.equal(reason(), undefined);
});

test('a broker does not wait for a replica that is leaderless, offline or being added', () => {
  const [leaderless, offline, added] = [laggingNode(), laggingNode(), laggingNode()];
  leaderless.replica.registration.leader = -1;
  offline.replica.isOffline = true;
  added.replica.registration.addingReplicas = [1];
  for (const { reason } of [leaderless, offline, added]) assert.equal(reason(), undefined);
});

test('a broker waits while a replica advances, and for a minute after it is stuck', async () => {
  const { clock, replica, reason } = laggingNode();
  for (let minute = 0; minute < 3; minute++) {
    replica.log.logEndOffset++;
    assert.notEqual(reason(), undefined);
    clock.advance(60_000);
  }
  assert.equal(reason(), undefined);
});
