/** The quarantine keeps records as long as it can, but never at the cost of live data. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogManagerOptions } from '../src/host/log-manager-options.ts';
import { namesIn, START_MS } from '../src/testing/log-fixture.ts';
import { at, ManagerFixture } from '../src/testing/manager-fixture.ts';

const DAY_MS = 86_400_000;
const CAPACITY = 100_000;

async function openDisk(options: Partial<LogManagerOptions> = {}) {
  const fixture = new ManagerFixture();
  fixture.config = { ...fixture.config, retentionMs: -1 };
  fixture.storage.setCapacity(CAPACITY, '/a');
  const manager = await fixture.open(options);

  /** Returns a committed log that takes about this percentage of the disk. */
  const write = (topic: string, percent: number) => {
    fixture.append(manager, topic, 0, ...Array.from({ length: percent }, () => 'x'.repeat(463)));
    const log = manager.get(at(topic))!;
    log.updateHighWatermark(log.logEndOffset);
    return log;
  };
  const kept = () => namesIn(fixture.storage, '/a').flatMap((name) => /^(\w+)-0\..*-stray$/.exec(name)?.[1] ?? []);
  return { fixture, storage: fixture.storage, manager, write, kept };
}

for (const [what, percent, failing, expected] of [
  ['keeps a copy that fits', 20, undefined, ['t']],
  ['makes no copy that does not fit', 60, undefined, []],
  ['makes no copy that would take the space of live data', 45, undefined, []],
  ['leaves no partial copy if the disk fills up meanwhile', 20, 'sync', []],
  ['goes on if the disk has no room for a directory', 20, 'modify', []],
] as const) {
  test(`a truncation of committed records ${what}`, async () => {
    const { fixture, storage, write, kept } = await openDisk();
    const log = write('t', percent);
    await fixture.pass(0);
    if (failing !== undefined) storage.fail({ operation: failing, path: '-stray', errno: 'ENOSPC' });
    log.prepareTruncation(1);
    await fixture.settle();
    assert.ok(log.prepareTruncation(1) && log.truncateTo(1));
    assert.deepEqual([kept(), fixture.failures], [expected, []]);
  });

  test(`a recovery ${what}`, async () => {
    const { fixture, storage, write, kept } = await openDisk();
    write('t', percent);
    storage.detach();
    storage.file('/a/t-0/00000000000000000000.log').write([Buffer.from('?')], 1500);
    if (failing !== undefined) storage.fail({ operation: failing, path: '-stray', errno: 'ENOSPC' });
    const restarted = await fixture.open();
    assert.deepEqual([kept(), restarted.get(at('t'))?.logEndOffset], [expected, 1]);
  });
}

test('a start deletes a copy that was interrupted', async () => {
  const { fixture, storage, write, kept } = await openDisk();
  storage.fail({ operation: 'sync', path: '-stray', errno: 'EIO' });
  write('t', 20).prepareTruncation(1);
  await fixture.settle();
  assert.deepEqual(kept(), ['t']);
  const restarted = await fixture.open();
  assert.deepEqual([kept(), restarted.get(at('t'))?.logEndOffset], [[], 20]);
});

test('lists an entry with its reason and time after a restart, and removes only listed entries', async () => {
  const { fixture, storage, manager, write, kept } = await openDisk();
  write('live', 1);
  manager.setAsideStray(write('t', 5));
  await manager.close();
  await fixture.pass(DAY_MS);

  const restarted = await fixture.open();
  const { name, ...entry } = restarted.quarantined()[0]!;
  assert.deepEqual(entry, {
    ...at('t'),
    logDir: '/a',
    sizeInBytes: storage.usedBytes(`/a/${name}`),
    quarantinedAtMs: START_MS,
    reason: 'the metadata has no such replica on this broker',
  });
  assert.equal(await restarted.removeQuarantined({ logDir: '/a', name: 'live-0' }), false);
  assert.equal(await restarted.removeQuarantined({ logDir: '/a', name }), true);
  assert.deepEqual([kept(), restarted.quarantined()], [[], []]);
});

for (const [what, percent, days] of [
  ['a small entry for a week', 5, 7],
  ['an entry above the size limit for a day', 50, 1],
] as const) {
  test(`keeps ${what}`, async () => {
    const { fixture, manager, write, kept } = await openDisk();
    manager.setAsideStray(write('t', percent));
    await fixture.pass(days * DAY_MS - 2000);
    await fixture.pass(1000);
    assert.deepEqual(kept(), ['t']);
    for (let i = 0; i < 2; i++) await fixture.pass(1000);
    assert.deepEqual(kept(), []);
  });
}

test('even without other limits, the oldest entry yields to live data, but only after deleted logs', async () => {
  const { fixture, manager, write, kept } = await openDisk({ settings: { quarantineRetentionMs: -1 } });
  for (const topic of ['old', 'new']) {
    manager.setAsideStray(write(topic, 20));
    await fixture.pass(100 * DAY_MS);
  }

  write('deleted', 40);
  manager.delete(at('deleted'));
  await fixture.pass(1000);
  assert.deepEqual(kept(), ['new', 'old']);

  write('live', 40);
  await fixture.pass(1000);
  assert.deepEqual(kept(), ['new']);
});
