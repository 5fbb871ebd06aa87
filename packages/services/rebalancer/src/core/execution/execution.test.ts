import assert from 'node:assert/strict';
import { test } from 'node:test';
import { finishNow } from '@skarab/base';
import { resolveSettings } from '@skarab/config/settings';
import { type BrokerSketch, type PartitionSketch, smallCluster, times } from '../../testing/small-cluster.ts';
import { executionSettings } from '../execution-settings.ts';
import type { BrokerReport, Move } from '../proposal/proposal.ts';
import { Execution } from './execution.ts';
import { timeLeftMs } from './status.ts';
import { ThrottleRate } from './throttle.ts';

const LIMITS = { ...resolveSettings(executionSettings, {}), diskCapacityThreshold: 0.8 };
const { stallMs, deadBrokerMs } = LIMITS;

function computeMove(partition: number, from: number[], to: number[], size = 1): Move {
  const disks = (ids: number[], others: number[]) =>
    ids.filter((id) => !others.includes(id)).map((brokerId) => ({ brokerId, path: '/0' }));
  const leaders = { oldLeader: from[0]!, leader: to[0]! };
  return {
    topic: 't',
    topicId: 't',
    partition,
    from,
    to,
    ...leaders,
    copies: disks(to, from),
    drops: disks(from, to),
    size,
    bytesIn: 0,
    reasons: [],
  };
}

/** Returns a function that runs one step, and lists the partitions that it reassigns and cancels. */
function stepper(execution: Execution, minInSync = 1) {
  return (partitions: PartitionSketch[], nowMs = 0, brokers: BrokerSketch[] = times(5, {})) => {
    const step = finishNow(execution.step(execution.watched(), smallCluster(brokers, partitions, minInSync), nowMs));
    for (const move of step.reassignments) execution.onReassigned(move);
    for (const move of step.cancellations) execution.onCancelled(move);
    return [
      ...step.reassignments.map((move) => `start ${move.partition}`),
      ...step.cancellations.map((move) => `cancel ${move.partition}`),
    ];
  };
}

const copying = { replicas: [1, 0], leader: 0, isr: [0], reassignment: { adding: [1], removing: [0] } };

test('starts as many moves as a broker may have, counting those that a predecessor has started', () => {
  const moves = [0, 1, 2].map((partition) => computeMove(partition, [0], [1]));
  const step = stepper(new Execution(moves, { ...LIMITS, movesPerBroker: 2 }, 0));
  assert.deepEqual(step([{ replicas: [0] }, { replicas: [0] }, copying]), ['start 0']);
  assert.deepEqual(step([copying, { replicas: [0] }, { replicas: [1] }]), ['start 1']);
});

test('starts the second half of a swap only when the first has made room', () => {
  const step = stepper(new Execution([computeMove(0, [0], [1], 120), computeMove(1, [1], [0], 60)], LIMITS, 0));
  const others = [
    { replicas: [1], size: 60 },
    { replicas: [0], size: 670 },
    { replicas: [1], size: 610 },
  ];
  assert.deepEqual(step([{ replicas: [0], size: 120 }, ...others]), ['start 0']);
  assert.deepEqual(step([{ ...copying, size: 120 }, ...others]), []);
  assert.deepEqual(step([{ replicas: [1], size: 120 }, ...others]), ['start 1']);
});

test('counts what moves in flight will still copy against the room of their disk', () => {
  const execution = new Execution([computeMove(0, [0], [1], 500), computeMove(1, [2], [1], 500)], LIMITS, 0);
  const step = stepper(execution);
  const second = { replicas: [2], size: 500 };
  assert.deepEqual(step([{ replicas: [0], size: 500 }, second]), ['start 0']);
  assert.deepEqual(step([{ replicas: [1], size: 500 }, second], 1), []);
  assert.deepEqual(step([{ replicas: [1], size: 500 }, second], 1 + stallMs), []);
  assert.deepEqual(execution.notes, ['t-1 was not moved: the disk /0 of broker 1 has no room for 500 B.']);
});

test('does not drop a replica while too few of the others are in sync', () => {
  const step = stepper(new Execution([computeMove(0, [0, 1, 2], [0, 1])], LIMITS, 0), 2);
  assert.deepEqual(step([{ replicas: [0, 1, 2], isr: [0, 2] }]), []);
  assert.deepEqual(step([{ replicas: [0, 1, 2] }]), ['start 0']);
});

test('a stop does not cancel a move whose new replica is needed for the minimum in sync', () => {
  const execution = new Execution([computeMove(0, [0, 1, 2], [0, 3, 4])], LIMITS, 0);
  const state = { replicas: [0, 3, 4, 1, 2], reassignment: { adding: [3, 4], removing: [1, 2] } };
  execution.stop();
  assert.deepEqual(stepper(execution, 2)([{ ...state, isr: [0, 3] }]), []);
  assert.deepEqual(stepper(execution, 2)([{ ...state, isr: [0, 1, 3] }]), ['cancel 0']);
});

test('waits for a dead target for a while, and then cancels its move as a failure', () => {
  const execution = new Execution([computeMove(0, [0], [1])], LIMITS, 0);
  const brokers = [{}, { isDead: true }];
  assert.deepEqual(stepper(execution)([copying], 0, brokers), []);
  assert.deepEqual(stepper(execution)([copying], deadBrokerMs, brokers), ['cancel 0']);
  assert.deepEqual([execution.progress.failed, execution.notes], [1, ['t-0 was not moved: broker 1 is dead.']]);
});

test('takes stale metadata for a change by another program only if it lasts', () => {
  const execution = new Execution([computeMove(0, [0], [1]), computeMove(1, [0], [1])], LIMITS, 0);
  const step = stepper(execution);
  step(times(2, { replicas: [0] }));
  assert.deepEqual(step([{ replicas: [1, 0] }, { replicas: [0] }], 1), []);
  step([{ replicas: [1] }, { replicas: [0] }], 6000);
  assert.deepEqual(
    [execution.progress.done, execution.notes],
    [1, ['t-1 was not moved: another tool has assigned it to 0.']],
  );
});

test('cancels a move that makes no progress', () => {
  const step = stepper(new Execution([computeMove(0, [0], [1])], LIMITS, 0));
  assert.deepEqual([step([copying]), step([copying], stallMs - 1), step([copying], stallMs)], [[], [], ['cancel 0']]);
});

test("the throttle falls while a broker's latency is high, but not below what producers append, and rises again", () => {
  const limits = { ...LIMITS, maxThrottle: 1600, minThrottle: 10 };
  const rate = new ThrottleRate(limits, [{ id: 0, latencyMs: 5 } as BrokerReport], 0);
  const [broker] = smallCluster([{}], []).brokers;
  const rates = [25, 26, 90, 90, 90, 5, 5].map((latencyMs, second) => {
    rate.follow(limits, [{ ...broker!, latencyMs }], 100, (second + 1) * 1000);
    return rate.value;
  });
  assert.deepEqual(rates, [1000, 500, 250, 150, 150, 188, 235]);
});

test('the time left follows the speed so far, but not a burst that is faster than the throttle', () => {
  const start = new Execution([computeMove(0, [0], [1], 900)], LIMITS, 0).progress;
  const half = { ...start, copiedBytes: 500 };
  assert.deepEqual([timeLeftMs(half, start, 8000, 2000), timeLeftMs(half, start, 1, 2000)], [8000, 1000]);
});
