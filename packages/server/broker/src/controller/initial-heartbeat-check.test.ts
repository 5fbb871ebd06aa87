import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import type { BrokerIdAndEpoch } from '@skarab/metadata';
import type { LeaderAndEpoch } from '@skarab/raft';
import { InitialHeartbeatCheck } from './initial-heartbeat-check.ts';

const ELECTED: LeaderAndEpoch = { leaderId: 100, epoch: 7 };
const BROKER = { id: 1, epoch: 11 };

function fixture() {
  const clock = new ManualClock(0);
  const reported: BrokerIdAndEpoch[] = [];
  const controller = { leader: ELECTED, unconfirmedBrokers: null as readonly BrokerIdAndEpoch[] | null };
  const check = new InitialHeartbeatCheck(100, controller, (broker) => reported.push(broker), clock);
  return { clock, check, controller, reported };
}

test('reports a broker without a heartbeat once, 50 ms after the election', () => {
  const { clock, check, controller, reported } = fixture();
  check.onControllerChange(ELECTED);
  clock.advance(40);
  controller.unconfirmedBrokers = [BROKER];
  assert.deepEqual(reported, []);
  clock.advance(10);
  assert.deepEqual(reported, [BROKER]);
  clock.advance(60_000);
  assert.deepEqual(reported, [BROKER]);
});

test('reports no broker before this controller is active or after another one is elected', () => {
  const { clock, check, controller, reported } = fixture();
  check.onControllerChange({ leaderId: 101, epoch: 6 });
  check.onControllerChange(ELECTED);
  clock.advance(1000);
  assert.deepEqual(reported, []);
  controller.unconfirmedBrokers = [BROKER];
  clock.advance(500);
  assert.deepEqual(reported, [BROKER]);
  check.onControllerChange(ELECTED);
  controller.leader = { leaderId: 101, epoch: 8 };
  clock.advance(1000);
  assert.deepEqual(reported, [BROKER]);
});

test('checks nothing after a stop, even if the controller never became active', () => {
  const { clock, check, controller, reported } = fixture();
  check.onControllerChange(ELECTED);
  clock.advance(100);
  check.stop();
  controller.unconfirmedBrokers = [BROKER];
  clock.advance(1000);
  assert.deepEqual(reported, []);
});
