import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newBrokerHeartbeatRequest } from '@skarab/protocol';
import { BrokerHeartbeats } from './broker-heartbeats.ts';

const beat = (fields: Parameters<typeof newBrokerHeartbeatRequest>[0]) =>
  newBrokerHeartbeatRequest({ brokerId: 1, currentMetadataOffset: 100n, ...fields });

test('a session expires without heartbeats and belongs to one incarnation', () => {
  const heartbeats = new BrokerHeartbeats(10);
  heartbeats.track({ id: 1, epoch: 5 }, 100);
  heartbeats.track({ id: 2, epoch: 6 }, 105);
  assert.equal(heartbeats.hasValidSession({ id: 1, epoch: 5 }, 110), true);
  assert.equal(heartbeats.hasValidSession({ id: 1, epoch: 7 }, 110), false);
  assert.equal(heartbeats.takeExpired(110), undefined);
  assert.deepEqual(heartbeats.takeExpired(111), { id: 1, epoch: 5 });
  assert.equal(heartbeats.takeExpired(111), undefined);
});

test('endSession expires a session immediately, and the next heartbeat renews it', () => {
  const heartbeats = new BrokerHeartbeats(1000);
  const broker = { id: 1, epoch: 5 };
  assert.equal(heartbeats.lastContactMs(broker), undefined);
  heartbeats.track(broker, 100);
  assert.equal(heartbeats.lastContactMs(broker), 100);
  heartbeats.endSession({ id: 1, epoch: 4 });
  assert.equal(heartbeats.hasValidSession(broker, 100), true, 'another incarnation');
  heartbeats.endSession(broker);
  assert.equal(heartbeats.hasValidSession(broker, 100), false);
  heartbeats.track(broker, 150);
  assert.equal(heartbeats.hasValidSession(broker, 1150), true);
});

test('a fenced broker is unfenced once it has applied its registration', () => {
  const heartbeats = new BrokerHeartbeats(10);
  heartbeats.register(1, true);
  const next = (fields: Parameters<typeof newBrokerHeartbeatRequest>[0]) =>
    heartbeats.nextState(beat(fields), 90, false);
  assert.deepEqual(next({ currentMetadataOffset: 89n }), { current: 'FENCED', next: 'FENCED' });
  assert.deepEqual(next({}), { current: 'FENCED', next: 'UNFENCED' });
  assert.deepEqual(next({ wantFence: true }), { current: 'FENCED', next: 'FENCED' });
  assert.deepEqual(next({ wantShutDown: true }), { current: 'FENCED', next: 'SHUTDOWN_NOW' });
});

test('a controlled shutdown waits until the broker leads nothing and all active brokers have applied the change', () => {
  const heartbeats = new BrokerHeartbeats(10);
  for (const id of [1, 2]) {
    heartbeats.register(id, false);
    heartbeats.touch(id, false, 50);
  }
  const wantsToStop = beat({ wantShutDown: true });
  assert.deepEqual(heartbeats.nextState(wantsToStop, 10, true).next, 'CONTROLLED_SHUTDOWN');
  assert.deepEqual(heartbeats.nextState(wantsToStop, 10, false).next, 'SHUTDOWN_NOW');
  heartbeats.setControlledShutdownOffset(1, 60);
  assert.deepEqual([...heartbeats.usable()], [{ id: 2, fenced: false }]);
  assert.deepEqual(heartbeats.nextState(wantsToStop, 10, false), {
    current: 'CONTROLLED_SHUTDOWN',
    next: 'CONTROLLED_SHUTDOWN',
  });
  heartbeats.touch(2, false, 60);
  assert.deepEqual(heartbeats.nextState(wantsToStop, 10, true).next, 'CONTROLLED_SHUTDOWN', 'still a leader');
  assert.deepEqual(heartbeats.nextState(wantsToStop, 10, false).next, 'SHUTDOWN_NOW');
});
