import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { mkdtempSync, readdirSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, test } from 'node:test';
import { systemClock } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { DiskStorage, FileSlice } from '@skarab/storage';
import { until } from '../../../../../tests/harness/eventually.ts';
import { needsLinux } from '../../../../../tests/harness/platforms.ts';
import { batchOf, START_MS, valuesOf } from '../testing/log-fixture.ts';
import { LogHost } from './log-host.ts';
import { closePartitionLog, openPartitionLog } from './open-log.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'skarab-disk-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

test('a slice remains readable after its segment was deleted, and a closed log can be opened again', async () => {
  const storage = new DiskStorage({ maxOpenFiles: 4 });
  const host = new LogHost({ storage, clock: systemClock, tailCacheBytes: 0 });
  const log = await openPartitionLog(host, `${directory}/t-0`);
  for (const value of ['a', 'b', 'c']) {
    log.appendAsLeader(batchOf([value], { timestamp: Date.now() }), { leaderEpoch: 0 });
    if (value === 'b') log.roll();
  }

  host.writer.flushStaged();
  const read = log.read({ startOffset: 1, maxBytes: 1000, minOneMessage: true, upperBound: 'logEnd' });
  assert.ok(read.records instanceof FileSlice);

  const region = read.records.fileRegion();
  assert.ok(region !== undefined && region.fd > 0 && region.position === read.fetchOffset.position);
  log.truncateFullyAndStartAt(10);
  const target = Buffer.alloc(read.records.byteLength + 5);
  assert.equal(await read.records.readInto(0, target), read.records.byteLength);

  const rest = Buffer.alloc(10);
  assert.equal(await read.records.readInto(read.records.byteLength - 3, rest), 3);
  assert.deepEqual(rest.subarray(0, 3), target.subarray(-8, -5));
  assert.deepEqual(valuesOf(target), ['1:b']);

  read.records.release();
  await closePartitionLog(host, log);
  const again = await openPartitionLog(host, `${directory}/t-0`);
  assert.deepEqual([again.logStartOffset, again.logEndOffset], [10, 10]);
  await closePartitionLog(host, again);
  assert.equal(storage.openFileCount, 0);
});

test(
  'closes the descriptor of a deleted file after its last reader, and those of small files',
  needsLinux,
  async () => {
    const storage = new DiskStorage();
    const clock = new ManualClock(START_MS);
    const host = new LogHost({ storage, clock, tailCacheBytes: 0 });
    const log = await openPartitionLog(host, `${directory}/t-0`, { topicId: '5L6g3nShT-eMCtK--X86sw' });

    const openFiles = (): string[] =>
      readdirSync('/proc/self/fd')
        .map((fd) => readlinkIfThere(`/proc/self/fd/${fd}`))
        .filter((path) => path.startsWith(directory))
        .map((path) => path.slice(directory.length + 1).replace(/0{19}/, ''));

    log.appendAsLeader(batchOf(['x'.repeat(10_000)], { producerId: 1, producerEpoch: 0, baseSequence: 0 }), {
      leaderEpoch: 0,
    });
    host.writer.flushStaged();
    const { records } = log.read({ startOffset: 0, maxBytes: 20_000, minOneMessage: true, upperBound: 'logEnd' });
    assert.ok(records instanceof FileSlice);

    log.roll();
    await host.flushed(log);
    log.updateHighWatermark(1);
    log.maybeIncrementLogStartOffset(1);
    assert.equal(log.deleteOldSegments(), 1);

    await host.flushed(log);
    clock.advance(60_000);
    assert.deepEqual(openFiles().sort(), ['t-0/0.log.deleted', 't-0/1.log']);

    records.release();
    await until(() => openFiles().length <= 1);
    assert.deepEqual([openFiles(), storage.openFileCount], [['t-0/1.log'], 1]);
    await closePartitionLog(host, log);
  },
);

test('keeps no descriptor of a log that is closed while its sync waits', async () => {
  const storage = new DiskStorage();
  const host = new LogHost({ storage, clock: systemClock, tailCacheBytes: 0 });
  const log = await openPartitionLog(host, `${directory}/t-0`);
  log.appendAsLeader(batchOf(['a']), { leaderEpoch: 0 });
  const flushed = host.flushed(log);
  log.abandon();
  await flushed;
  assert.equal(storage.openFileCount, 0);
});

test('closes whatever is still open in a directory that is removed', async () => {
  const storage = new DiskStorage();
  for (const name of ['t-0', 't-01']) {
    storage.makeDirectory(`${directory}/${name}`);
    storage.file(`${directory}/${name}/0.log`).write([Buffer.from('a')], 0);
  }
  await storage.remove(`${directory}/t-0`);
  assert.equal(storage.openFileCount, 1);
  storage.close();
});

/** Returns the target of a descriptor. The one used for listing no longer exists. */
function readlinkIfThere(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return '';
  }
}
