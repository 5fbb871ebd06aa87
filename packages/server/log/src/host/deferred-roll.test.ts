/** A roll with one log directory, whose file operations the storage applies without blocking the event loop. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { StorageError, seededRandom, systemClock, ZERO_UUID } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { defaultLogConfig } from '@skarab/config';
import { DiskStorage, MemoryStorage, type Storage, singleDisk, WriteBehindStorage } from '@skarab/storage';
import { FaultyStorage, ManualWriter } from '@skarab/storage/testing';
import { until } from '../../../../../tests/harness/eventually.ts';
import { appendValues, batchOf, LOG_DIR, LogFixture, namesIn, readAll, START_MS } from '../testing/log-fixture.ts';
import { LogHost } from './log-host.ts';
import { closePartitionLog, openPartitionLog } from './open-log.ts';

const producer = (baseSequence: number) => ({ producerId: 7, producerEpoch: 0, baseSequence });

/** Returns the names of the blocking functions of `node:fs` that are called during `run`. */
async function blockingCalls(t: TestContext, run: () => Promise<void>): Promise<string[]> {
  const names = (Object.keys(fs) as 'openSync'[]).filter((name) => name.endsWith('Sync') && fs[name] !== undefined);
  const spies = names.map((name) => ({ name, mock: t.mock.method(fs, name).mock }));
  syncBuiltinESMExports();
  try {
    await run();
    return spies.flatMap(({ name, mock }) => mock.calls.map(() => name));
  } finally {
    t.mock.restoreAll();
    syncBuiltinESMExports();
  }
}

/** Rolls a log on disk by an append. Returns the blocking calls until the roll is durable, and the log's files. */
async function rollOnDisk(t: TestContext, storageOf: (logDir: string) => Storage, preallocate: boolean) {
  const logDir = fs.mkdtempSync(join(tmpdir(), 'skarab-roll-'));
  t.after(() => fs.rmSync(logDir, { recursive: true }));
  const host = new LogHost({ storage: storageOf(logDir), clock: systemClock });
  const config = { ...defaultLogConfig, segmentBytes: 250, indexIntervalBytes: 1, preallocate };
  const log = await openPartitionLog(host, `${logDir}/t-0`, {
    config,
    topicId: ZERO_UUID,
    allowsBackgroundWrites: true,
  });
  const append = (sequence: number) => log.appendAsLeader(batchOf(['x'], producer(sequence)), { leaderEpoch: 0 });
  append(0);
  append(1);
  await host.flushed(log);
  for (const segment of log.state.segments.all()) segment.closeFiles();

  const calls = await blockingCalls(t, async () => {
    append(2);
    append(3);
    await until(() => log.logEndOffset === 4 && log.recoveryPoint >= 3);
  });
  assert.deepEqual(log.segmentBaseOffsets, [0, 3]);
  await closePartitionLog(host, log);
  const files = fs.readdirSync(log.directory).map((name) => [name, fs.readFileSync(join(log.directory, name))]);
  // To detect stalls, a write also reads from /proc how long the thread has waited for a CPU.
  return { calls: calls.filter((name) => name !== 'readSync'), files: Object.fromEntries(files) };
}

for (const preallocate of [false, true]) {
  test(`a roll makes no blocking call, and leaves the same files as a blocking one (preallocate=${preallocate})`, async (t) => {
    const blocking = await rollOnDisk(t, () => new DiskStorage(), preallocate);
    const deferred = await rollOnDisk(t, (logDir) => singleDisk([logDir]), preallocate);
    assert.ok(blocking.calls.includes('renameSync'), 'the test sees blocking calls');
    // The one call is the ordinary append to the new segment.
    assert.deepEqual(deferred.calls, ['writeSync']);
    assert.deepEqual(deferred.files, blocking.files);
  });
}

/** Opens a log whose segments hold two batches. Deferred changes are applied only by the test. */
async function hangingDisk() {
  const clock = new ManualClock(START_MS);
  const machine = new FaultyStorage(seededRandom(1), { nowMs: () => clock.nowMs() });
  const disk = machine.attach();
  const writer = new ManualWriter(disk);
  const options = { disk, directories: [LOG_DIR], newWriter: () => writer, writesThrough: true, clock };
  const storage = new WriteBehindStorage(options);
  const fixture = new LogFixture({ storage, clock, config: { segmentBytes: 200 }, allowsBackgroundWrites: true });
  const [log, other] = [fixture.open(), fixture.open({}, 'u-0')];
  appendValues(fixture, log, ['a'], producer(0));
  await fixture.host.flushed(log);
  writer.isHanging = true;
  return { machine, storage, writer, fixture, log, other };
}

test('while a roll hangs, only its own log waits, and afterwards that log is written directly again', async () => {
  const { machine, storage, writer, fixture, log, other } = await hangingDisk();
  for (const value of ['b', 'c']) appendValues(fixture, log, [value]);
  await fixture.settle();
  const { bytes } = storage.backlog(LOG_DIR);
  appendValues(fixture, log, ['d']);
  appendValues(fixture, other, ['x']);
  assert.deepEqual([readAll(log), readAll(other)], [['0:a', '1:b'], ['0:x']]);
  assert.equal(storage.backlog(LOG_DIR).bytes, bytes, 'appends do not prolong the queue');
  assert.ok(!namesIn(machine, log.directory).some((name) => name.includes('02.')));

  writer.resume();
  await fixture.settle();
  assert.deepEqual([readAll(log), log.recoveryPoint], [['0:a', '1:b', '2:c', '3:d'], 2]);
  assert.equal(storage.whenWritten(LOG_DIR), undefined);
});

/** Copies the log directory as a killed process leaves it. */
function copyOf(from: Storage, directory: string, to = new MemoryStorage()): MemoryStorage {
  to.makeDirectory(directory);
  for (const { name, isDirectory } of from.list(directory)) {
    const path = `${directory}/${name}`;
    if (isDirectory) copyOf(from, path, to);
    else to.replaceFile(path, from.readFile(path)!);
  }
  return to;
}

test('a crash after any step of several rolls keeps every visible record and its producer', async () => {
  const { machine, writer, fixture, log } = await hangingDisk();
  const values = [...'abcdef'];
  const all = values.map((value, offset) => `${offset}:${value}`);
  for (const [sequence, value] of values.entries())
    if (sequence > 0) log.appendAsLeader(batchOf([value], producer(sequence)), { leaderEpoch: 0 });
  // A leader change writes the staged batches at once, which queues them behind the rolls.
  fixture.host.writer.writeNow(log);
  const recoveredEnds = new Set<number>();

  for (let step = 0; log.recoveryPoint < 4; step++) {
    assert.ok(step < 200, 'the rolls end');
    await fixture.settle();
    const restarted = new LogFixture({ storage: copyOf(machine, LOG_DIR) });
    const recovered = restarted.open({ isClean: false, mayHaveLostPower: false, recoveryPoint: log.recoveryPoint });
    const end = recovered.logEndOffset;
    assert.ok(end >= log.logEndOffset, `step ${step}: ${log.logEndOffset} records were visible, ${end} are left`);
    assert.deepEqual([readAll(recovered), restarted.warnings], [all.slice(0, end), []]);
    assert.equal(recovered.activeProducers()[0]?.lastSequence, end - 1);
    recoveredEnds.add(end);
    writer.step();
  }

  assert.deepEqual([[...recoveredEnds], readAll(log)], [[1, 2, 4, 6], all]);
});

for (const hasAppend of [true, false]) {
  test(`a roll that fails takes the log directory offline, ${hasAppend ? 'and its append stays invisible' : 'even without an append'}`, async (t) => {
    const { writer, fixture, log } = await hangingDisk();
    t.mock.method(writer, 'apply', () => Promise.reject(new StorageError(LOG_DIR, 'ENOSPC', 'the disk is full')));
    log.roll();
    if (hasAppend) appendValues(fixture, log, ['b']);
    await nextTurn();
    await fixture.settle();
    assert.deepEqual([fixture.failures, log.logEndOffset], [[{ logDir: LOG_DIR, errno: 'ENOSPC' }], 1]);
  });
}
