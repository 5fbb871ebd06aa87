import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '@skarab/base';
import { buildBatch } from '@skarab/records';
import { LogFixture, START_MS } from '../../testing/log-fixture.ts';
import { BatchInspector } from './batch-inspector.ts';

const large = buildBatch({
  compression: 'zstd',
  records: [{ timestamp: START_MS, key: null, value: Buffer.alloc(3_000_000) }],
});

test('a large batch is appended after its inspection, which must be repeated if the configuration has changed', async () => {
  const log = new LogFixture().open();
  const inspector = new BatchInspector(systemClock);
  const append = (inspection: Awaited<ReturnType<BatchInspector['inspect']>>) =>
    log.appendAsLeader(large, { leaderEpoch: 0, inspection });
  assert.equal(append(null).needsInspection, true);
  const outdated = await inspector.inspect(log, large);
  log.updateConfig({ ...log.config, compressionType: 'lz4' });
  assert.equal(append(outdated).needsInspection, true);
  const { firstOffset, needsInspection } = append(await inspector.inspect(log, large));
  assert.deepEqual([firstOffset, needsInspection], [0, false]);
});

test('limits the number of waiting requests and their memory', async () => {
  const log = new LogFixture().open();
  const inspector = new BatchInspector(systemClock);
  const inspections = Array.from({ length: 503 }, () => inspector.inspect(log, large));
  assert.deepEqual([inspections.indexOf(null), inspections.length], [502, 503]);
  await Promise.all(inspections);
  const sizes = [1, 1, 200 << 20, 100 << 20, 1].map((bytes) => inspector.inspect(log, large, bytes));
  assert.equal(sizes.indexOf(null), 4);
  await Promise.all(sizes);
  assert.notEqual(inspector.inspect(log, large), null);
});
