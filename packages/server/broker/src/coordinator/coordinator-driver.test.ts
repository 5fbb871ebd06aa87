import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Clock, silentLogger, systemClock } from '@skarab/base';
import type { RuntimeEffect } from '@skarab/coordinator';
import { VerificationGuard } from '@skarab/log';
import { ErrorCode } from '@skarab/protocol';
import { RecordBatch } from '@skarab/records';
import { CoordinatorDriver, type DrivenCoordinator } from './coordinator-driver.ts';
import type { AppendedBatch, CoordinatorLog } from './coordinator-log.ts';

type Own = { readonly type: 'own'; readonly token: number };
type Effect = RuntimeEffect | Own | { readonly type: 'respond'; readonly token: number; readonly response: unknown };

/** A coordinator that returns the effects of the test and records its inputs. */
function fixture(
  appendResult: { nextOffset: number } | { errorCode: ErrorCode } = { nextOffset: 5 },
  clock: Clock = systemClock,
) {
  const inputs: string[] = [];
  const effects: Effect[] = [];
  const appended: AppendedBatch[] = [];

  const coordinator: DrivenCoordinator<Own> = {
    onElected: (partition) => inputs.push(`elected ${partition}`),
    onResigned: (partition) => inputs.push(`resigned ${partition}`),
    onAppended: (_partition, appendId, nextOffset) => inputs.push(`appended ${appendId} to ${nextOffset}`),
    onAppendFailed: (_partition, appendId, error) => inputs.push(`failed ${appendId} with ${error}`),
    onCommitted: (_partition, highWatermark) => inputs.push(`committed ${highWatermark}`),
    onTimer: () => inputs.push('timer'),
    onClockJump: (byMs) => inputs.push(`jump by ${byMs}`),
    nextDeadlineMs: () => null,
    shutdown: () => inputs.push('shut down'),
    takeEffects: () => effects.splice(0),
  };

  const log: CoordinatorLog = {
    append: (_partition, _leaderEpoch, batch) => {
      appended.push(batch);
      return appendResult;
    },
    readAll: () => Promise.reject(new Error('nothing to read')),
    maxBatchBytes: () => 1000,
  };

  const driver = new CoordinatorDriver<Own>({
    coordinator,
    log,
    name: 'test coordinator',
    compression: 'none',
    execute: ({ token }) => driver.respond(token, 'own response'),
    clock,
    logger: silentLogger,
  });
  return { driver, effects, inputs, appended };
}

test('resolves a request with the respond effect or with a coordinator-specific effect', async () => {
  const { driver, effects } = fixture();
  const first = driver.request((token) => effects.push({ type: 'respond', token, response: 'response' }));
  const second = driver.request((token) => effects.push({ type: 'own', token }));
  assert.deepEqual(await Promise.all([first, second]), ['response', 'own response']);
});

test('appends transactional batches with producer and guard, and markers with their transaction version', () => {
  const { driver, effects, inputs, appended } = fixture();
  const verificationGuard = new VerificationGuard();
  const at = { partition: 0, leaderEpoch: 3, baseOffset: 4 };
  const records = [{ timestamp: 1, key: Buffer.from('k'), value: null }];
  const end = { producerId: 7, producerEpoch: 2, coordinatorEpoch: 9, isCommit: true, transactionVersion: 2 };

  driver.apply(() => {
    effects.push({ type: 'append', ...at, appendId: 1, records, producer: null });
    effects.push({
      type: 'append',
      ...at,
      appendId: 2,
      records,
      producer: { producerId: 7, producerEpoch: 1, verificationGuard },
    });
    effects.push({ type: 'appendMarker', ...at, appendId: 3, end });
  });
  assert.deepEqual(inputs, ['appended 1 to 5', 'appended 2 to 5', 'appended 3 to 5']);

  const batches = appended.map(({ bytes, ...options }) => {
    const { producerId, producerEpoch, isTransactional, isControlBatch } = new RecordBatch(bytes);
    return { producerId, producerEpoch, isTransactional, isControlBatch, ...options };
  });
  assert.deepEqual(batches, [
    { producerId: -1, producerEpoch: -1, isTransactional: false, isControlBatch: false },
    { producerId: 7, producerEpoch: 1, isTransactional: true, isControlBatch: false, verificationGuard },
    { producerId: 7, producerEpoch: 2, isTransactional: true, isControlBatch: true, transactionVersion: 2 },
  ]);
});

test('passes the error code of a failed append to the coordinator', () => {
  const { driver, effects, inputs } = fixture({ errorCode: ErrorCode.NOT_ENOUGH_REPLICAS });
  const effect = { type: 'append', partition: 0, leaderEpoch: 0, appendId: 1, baseOffset: 0, producer: null } as const;
  driver.apply(() => effects.push({ ...effect, records: [{ timestamp: 1, key: Buffer.from('k'), value: null }] }));
  assert.deepEqual(inputs, [`failed 1 with ${ErrorCode.NOT_ENOUGH_REPLICAS}`]);
});

test('ignores elections but responds to requests once stopped', async () => {
  const { driver, effects, inputs } = fixture();
  driver.stop();
  driver.stop();
  driver.onElected(0, 1);
  assert.deepEqual(inputs, ['shut down']);
  assert.equal(
    await driver.request((token) => effects.push({ type: 'respond', token, response: 'stopped' })),
    'stopped',
  );
});

test('reports a jump of the wall clock once, before the next input, and ignores small corrections', () => {
  let [wallMs, elapsedMs] = [5000, 100];
  const clock: Clock = { ...systemClock, nowMs: () => wallMs, monotonicMs: () => elapsedMs };
  const { driver, inputs } = fixture({ nextOffset: 5 }, clock);

  const pass = (wall: number, elapsed: number): void => {
    wallMs += wall;
    elapsedMs += elapsed;
    driver.apply((nowMs) => inputs.push(`input at ${nowMs}`));
  };

  pass(20, 20);
  pass(-3_600_000, 10);
  pass(30, 10);
  pass(90_000, 0);
  assert.deepEqual(inputs, [
    'input at 5020',
    'jump by -3600010',
    'input at -3594980',
    'input at -3594950',
    'jump by 90020',
    'input at -3504950',
  ]);
});

test('continues after an input or effect that throws', async () => {
  const { driver, effects, inputs } = fixture();
  const fail = (): never => {
    throw new Error('a bug');
  };

  const at = { partition: 0, leaderEpoch: 0, baseOffset: 0 };
  driver.apply(fail);
  await assert.rejects(driver.request(fail), /a bug/);

  driver.apply(() => {
    // Building the batch throws.
    effects.push({ type: 'append', ...at, appendId: 1, records: null as never, producer: null });
    effects.push({
      type: 'append',
      ...at,
      appendId: 2,
      records: [{ timestamp: 1, key: null, value: null }],
      producer: null,
    });
  });

  assert.deepEqual(inputs, [`failed 1 with ${ErrorCode.UNKNOWN_SERVER_ERROR}`, 'appended 2 to 5']);
  assert.equal(
    await driver.request((token) => effects.push({ type: 'respond', token, response: 'continues' })),
    'continues',
  );
});
