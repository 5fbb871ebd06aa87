import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { ManualClock } from '@skarab/base/testing';
import type { Dialer } from '@skarab/connections';
import type { BrokerIdAndEpoch, MetadataImage } from '@skarab/metadata';
import { BrokerFailureDetector } from './broker-failure-detector.ts';

type Outcome = 'accepted' | 'refused' | 'reset' | 'not found' | 'timeout';

const BROKER: BrokerIdAndEpoch = { id: 1, epoch: 11 };

/**
 * A controller with one broker that has listeners at the ports 1 to n. `outcomes` has the successive outcomes of
 * connection attempts for each port; the last one is repeated.
 */
function controllerOf(...outcomes: Outcome[][]) {
  const clock = new ManualClock(0);
  const state = { contactMs: 0 as number | undefined, isDoubted: false, fenced: [] as BrokerIdAndEpoch[], attempts: 0 };
  const listeners = new Map(outcomes.map((_, i) => [`L${i}`, { host: 'h', port: i + 1 }]));

  const controller = {
    image: { cluster: { brokers: new Map([[1, { epoch: 11, listeners }]]) } } as unknown as MetadataImage,
    lastContactMs: ({ epoch }: BrokerIdAndEpoch) => (epoch === 11 ? state.contactMs : undefined),
    suspect: () => {
      state.isDoubted = true;
    },
    endSession: (broker: BrokerIdAndEpoch) => state.fenced.push(broker),
  };

  const dialer: Dialer = {
    dial({ port }, events) {
      state.attempts++;
      const remaining = outcomes[port - 1]!;
      const outcome = remaining.length > 1 ? remaining.shift() : remaining[0];
      queueMicrotask(() => {
        if (outcome === 'accepted') events.onOpen();
        else if (outcome !== 'timeout') events.onClosed(String(outcome), outcome === 'refused');
      });
      return { write: () => assert.fail('no request is sent'), close: () => {} };
    },
  };

  const pass = async (ms: number): Promise<void> => {
    for (let passed = 0; passed < ms; passed += 50) {
      clock.advance(50);
      await turn();
    }
  };
  return { state, pass, detector: new BrokerFailureDetector(controller, dialer, clock) };
}

test('fences a broker that refuses two connections, within 300 ms', async () => {
  const { state, pass, detector } = controllerOf(['refused']);
  detector.suspectRegistered(1);
  detector.suspect(BROKER);
  assert.equal(state.isDoubted, true);
  await pass(250);
  assert.deepEqual([state.fenced, state.attempts], [[], 1]);
  await pass(50);
  assert.deepEqual([state.fenced, state.attempts], [[BROKER], 2]);
  await pass(10_000);
  assert.equal(state.attempts, 2);
});

for (const [title, ...outcomes] of [
  ['accepts connections', ['accepted']],
  ['is behind a proxy that resets connections', ['reset']],
  ['has a host name that cannot be resolved', ['not found']],
  ['does not respond', ['timeout']],
  ['never refuses twice in a row', ['refused', 'accepted', 'refused', 'reset', 'refused', 'accepted']],
  ['refuses connections to only one of its listeners', ['refused'], ['accepted']],
] as [string, ...Outcome[][]][]) {
  test(`checks a broker that ${title} until its session ends, without fencing it`, async () => {
    const { state, pass, detector } = controllerOf(...outcomes);
    detector.suspect(BROKER);
    await pass(9000);
    assert.deepEqual(state.fenced, []);
    const { attempts } = state;
    assert.ok(attempts >= 8, `${attempts}`);
    state.contactMs = undefined;
    await pass(2000);
    assert.ok(state.attempts <= attempts + outcomes.length);
  });
}

test('stops checking a broker after its next heartbeat', async () => {
  const { state, pass, detector } = controllerOf(['refused']);
  detector.suspect(BROKER);
  await pass(200);
  state.contactMs = 150;
  await pass(5000);
  assert.deepEqual([state.fenced, state.attempts], [[], 1]);
});

test('does not check brokers without a session', async () => {
  const { state, pass, detector } = controllerOf(['refused']);
  detector.suspect({ id: 1, epoch: 10 });
  detector.suspectRegistered(2);
  await pass(2000);
  assert.deepEqual([state.fenced, state.attempts], [[], 0]);
});
