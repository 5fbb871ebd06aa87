import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { StateError, silentLogger, sleep, systemClock } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { ErrorCode, newBrokerHeartbeatResponse, newBrokerRegistrationRequest } from '@skarab/protocol';
import { until } from '../../../../../tests/harness/eventually.ts';
import { BrokerLifecycle, type BrokerLifecycleOptions, type ControllerPort } from './broker-lifecycle.ts';

const registration = newBrokerRegistrationRequest({ brokerId: 1 });
const DIRECTORY = 'AAAAAAAAAAAAAAAAAAAAAQ';

function lifecycle(
  controller: Partial<ControllerPort>,
  options: Partial<BrokerLifecycleOptions> = {},
): BrokerLifecycle {
  return new BrokerLifecycle({
    nodeId: 1,
    controller: {
      registerBroker: async () => ({ throttleTimeMs: 0, errorCode: ErrorCode.NONE, brokerEpoch: 7n }),
      heartbeat: async () => newBrokerHeartbeatResponse({ isCaughtUp: true, isFenced: false }),
      ...controller,
    },
    isQuorumPossible: async () => true,
    metadataOffset: () => 1,
    registeredAddresses: () => ['a:9092'],
    offlineDirectories: () => [],
    cordonedDirectories: () => null,
    heartbeatIntervalMs: 20,
    registrationTimeoutMs: 1000,
    clock: systemClock,
    logger: silentLogger,
    ...options,
  });
}

test('fails when the registration times out', async () => {
  const keepAlive = setInterval(() => {}, 100);
  const unreachable = { registerBroker: () => Promise.reject(new Error('connection refused')) };
  await assert.rejects(
    lifecycle(unreachable, { registrationTimeoutMs: 60 }).register(registration),
    new StateError('unable to register with the controller quorum within 60 ms: connection refused'),
  );
  clearInterval(keepAlive);
});

test('sends a heartbeat at each interval', async () => {
  const clock = new ManualClock(0);
  const times: number[] = [];
  const heartbeat = async () => {
    times.push(clock.monotonicMs());
    return newBrokerHeartbeatResponse({ isCaughtUp: true, isFenced: false });
  };
  const broker = lifecycle({ heartbeat }, { clock, heartbeatIntervalMs: 300 });
  await broker.register(registration);
  for (let i = 0; i < 20; i++) {
    await setImmediate();
    clock.advance(100);
  }
  broker.stop();
  const [, second = 0, third = 0, fourth = 0] = times;
  assert.deepEqual([third - second, fourth - third], [300, 300]);
});

for (const { title, isAcknowledged } of [
  { title: 'does not call back when the controller acknowledges a failed directory', isAcknowledged: true },
  { title: 'calls back when the controller does not acknowledge a failed directory', isAcknowledged: false },
]) {
  test(title, async () => {
    const keepAlive = setInterval(() => {}, 100);
    const clock = new ManualClock(0);
    let offline: string[] = [];
    const reported: string[][] = [];

    const broker = lifecycle(
      {
        heartbeat: async ({ offlineLogDirs }) => {
          reported.push([...offlineLogDirs]);
          if (offlineLogDirs.length > 0 && !isAcknowledged) throw new Error('connection lost');
          return newBrokerHeartbeatResponse({ isCaughtUp: true, isFenced: false });
        },
      },
      { offlineDirectories: () => offline, clock },
    );

    await broker.register(registration);
    await elapsedMs(clock, broker.whenRunning());
    offline = [DIRECTORY];

    let timeouts = 0;
    broker.reportOfflineDirectory(DIRECTORY, 50, () => timeouts++);
    await elapsedMs(clock, sleep(clock, 120));
    assert.ok(reported.some((directories) => directories.includes(DIRECTORY)));
    assert.equal(timeouts, isAcknowledged ? 0 : 1);
    broker.stop();
    clearInterval(keepAlive);
  });
}

test('sendHeartbeat sends a heartbeat immediately, but only while the broker is running', async () => {
  const keepAlive = setInterval(() => {}, 100);
  let heartbeats = 0;
  const heartbeat = async () => {
    heartbeats++;
    return newBrokerHeartbeatResponse({ isCaughtUp: true, isFenced: false });
  };

  const broker = lifecycle({ heartbeat }, { heartbeatIntervalMs: 60_000 });
  broker.sendHeartbeat();
  assert.equal(heartbeats, 0, 'not registered yet');

  await broker.register(registration);
  await broker.whenRunning();
  const previous = heartbeats;

  // The previous heartbeat may still be in flight.
  await setImmediate();
  broker.sendHeartbeat();
  await until(() => heartbeats > previous, { timeoutMs: 30_000 });
  assert.equal(heartbeats, previous + 1);
  broker.stop();
  clearInterval(keepAlive);
});

/** Advances the clock until `action` settles; resolves with the elapsed time. */
async function elapsedMs(clock: ManualClock, action: Promise<void>): Promise<number> {
  const startMs = clock.monotonicMs();
  let isSettled = false;
  const settled = action.finally(() => {
    isSettled = true;
  });
  while (!isSettled) {
    clock.advance(10);
    await setImmediate();
  }
  await settled;
  return clock.monotonicMs() - startMs;
}

for (const { title, isLost, hasResponse, isSkipped } of [
  { title: 'skips a controlled shutdown without a quorum', isLost: () => true, hasResponse: false, isSkipped: true },
  { title: 'waits while a quorum is possible', isLost: () => false, hasResponse: false, isSkipped: false },
  { title: 'waits while a controller responds', isLost: () => true, hasResponse: true, isSkipped: false },
  {
    title: 'waits for voters that restart',
    isLost: (sinceMs: number) => sinceMs % 2000 < 1200,
    hasResponse: false,
    isSkipped: false,
  },
]) {
  test(`shutDown ${title}`, async () => {
    const clock = new ManualClock(0);
    let startMs = Number.POSITIVE_INFINITY;
    const broker = lifecycle(
      {
        heartbeat: async ({ wantShutDown }) => {
          if (wantShutDown && !hasResponse) throw new Error('connection refused');
          return newBrokerHeartbeatResponse({ isCaughtUp: true, isFenced: false, shouldShutDown: false });
        },
      },
      { clock, isQuorumPossible: async () => !isLost(clock.monotonicMs() - startMs) },
    );

    await elapsedMs(
      clock,
      broker.register(registration).then(() => broker.whenRunning()),
    );
    startMs = clock.monotonicMs();
    const shutdownMs = await elapsedMs(clock, broker.shutDown(10_000));
    if (isSkipped) assert.ok(shutdownMs >= 1500 && shutdownMs < 2500, `${shutdownMs} ms`);
    else assert.ok(shutdownMs >= 9900, `${shutdownMs} ms`);
    assert.equal(broker.state, 'stopped');
  });
}

test('retries failed heartbeats every 100 ms during a shutdown, with a single warning', async () => {
  const keepAlive = setInterval(() => {}, 100);
  const warnings: string[] = [];
  let heartbeats = 0;
  let isBroken = false;

  const heartbeat = async () => {
    heartbeats++;
    if (isBroken) throw new Error('connection refused');
    return newBrokerHeartbeatResponse({ isCaughtUp: true, isFenced: false });
  };

  const logger = { ...silentLogger, warn: (_fields: object, message: string) => warnings.push(message) };
  const broker = lifecycle({ heartbeat }, { heartbeatIntervalMs: 1000, logger });
  await broker.register(registration);
  await broker.whenRunning();
  isBroken = true;
  heartbeats = 0;
  await broker.shutDown(450);
  assert.ok(heartbeats >= 2 && heartbeats <= 6, `${heartbeats}`);
  assert.deepEqual(warnings, ['heartbeat failed']);
  clearInterval(keepAlive);
});

test('reports a node ID in use when the registration times out', async () => {
  const keepAlive = setInterval(() => {}, 100);
  const response = { throttleTimeMs: 0, errorCode: ErrorCode.DUPLICATE_BROKER_REGISTRATION, brokerEpoch: -1n };
  await assert.rejects(
    lifecycle({ registerBroker: async () => response }, { registrationTimeoutMs: 60 }).register(registration),
    {
      message: /within 60 ms: duplicate node.id \d+: another broker with this node ID is running at a:9092/,
    },
  );
  clearInterval(keepAlive);
});

test('reports cordoned log directories with every heartbeat', async () => {
  const keepAlive = setInterval(() => {}, 100);
  const reported: unknown[] = [];
  const heartbeat: ControllerPort['heartbeat'] = async ({ cordonedLogDirs }) => {
    reported.push(cordonedLogDirs);
    return newBrokerHeartbeatResponse({ isCaughtUp: true, isFenced: false });
  };
  const broker = lifecycle({ heartbeat }, { cordonedDirectories: () => [DIRECTORY] });
  await broker.register(registration);
  await broker.whenRunning();
  assert.deepEqual(reported[0], [DIRECTORY]);
  broker.stop();
  clearInterval(keepAlive);
});
