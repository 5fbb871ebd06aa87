import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { SEED } from '../../../../../tests/harness/seeds.ts';
import { type AppendOptions, assignOffsets, validateAndAssignOffsets, validateAtOnce } from '../append-validation.ts';
import { buildBatch } from '../batch-builder.ts';
import * as layout from '../batch-layout.ts';
import { type CompressionType, compressionTypes } from '../compression-type.ts';
import { ExpansionAllowance } from '../one-turn.ts';
import type { SimpleRecord } from '../record.ts';
import { RecordBatch } from '../record-batch.ts';
import { inspectBatch } from './batch-inspection.ts';

const NOW = 1_700_000_000_000;
const options: AppendOptions = {
  offsetStart: 1000,
  nowMs: NOW,
  timestampType: 'CreateTime',
  timestampBeforeMaxMs: Number.MAX_SAFE_INTEGER,
  timestampAfterMaxMs: 3_600_000,
  compactedTopic: false,
  topicPartition: 'topic-0',
  leaderEpoch: 7,
  origin: 'client',
  targetCompression: 'producer',
  maxMessageBytes: 4_000_000,
};
const targets: readonly AppendOptions['targetCompression'][] = [
  'producer',
  'uncompressed',
  ...compressionTypes.slice(1),
];

/** Inspects a batch and assigns its offsets, as a log does after validating the header. */
async function inspectAndAssign(bytes: Uint8Array, rules: AppendOptions, pause = async () => {}) {
  const inspected = await inspectBatch(bytes, rules, pause);
  return inspected.ok ? assignOffsets(inspected, rules) : inspected;
}

/** Returns records of many sizes, so that pieces end anywhere within them. */
function someRecords(count: number, seed: number): SimpleRecord[] {
  const random = seededRandom(seed);
  return Array.from({ length: count }, (_, i) => ({
    timestamp: NOW + random.int(1000) - (i % 50 === 0 ? 2 ** 33 : 0),
    key: random.int(3) === 0 ? Buffer.alloc(0) : Buffer.from(`key ${i}`),
    value: random.int(5) === 0 ? null : Buffer.from(random.bytes(random.int(2 ** random.int(12)))),
    headers: Array.from({ length: random.int(3) }, () => ({
      key: 'header',
      value: random.int(2) ? null : Buffer.alloc(9),
    })),
  }));
}

test('has the same result as validateAndAssignOffsets for all source and target compressions', async () => {
  const records = someRecords(3000, 5);
  for (const compression of compressionTypes) {
    for (const targetCompression of targets) {
      const rules = { ...options, targetCompression };
      const inspected = await inspectAndAssign(buildBatch({ records, compression }), rules);
      const atOnce = validateAndAssignOffsets(buildBatch({ records, compression }), rules);
      assert.ok(inspected.ok && atOnce.ok, `${compression} to ${targetCompression}`);
      const [batch, expected] = [new RecordBatch(inspected.bytes), new RecordBatch(atOnce.bytes)];
      assert.ok(batch.isValidCrc());
      assert.equal(batch.compressionType, expected.compressionType);
      assert.deepEqual([...batch.records()], [...expected.records()]);
      assert.deepEqual({ ...inspected, bytes: null }, { ...atOnce, bytes: null });
    }
  }
});

test('has the same result as validateAndAssignOffsets for damaged records', async () => {
  const random = seededRandom(SEED);
  const sources = compressionTypes.map((compression) => buildBatch({ records: someRecords(20, SEED), compression }));

  for (let round = 0; round < 1500; round++) {
    const damaged = Buffer.from(sources[random.int(sources.length)]!);
    for (let i = random.int(2); i >= 0; i--)
      damaged[layout.RECORD_BATCH_OVERHEAD + random.int(damaged.length - layout.RECORD_BATCH_OVERHEAD)] =
        random.int(256);

    new RecordBatch(damaged).stampCrc();
    const rules = { ...options, compactedTopic: random.int(2) === 0 };
    const inspected = await inspectAndAssign(Buffer.from(damaged), rules);
    const atOnce = validateAndAssignOffsets(damaged, rules);

    // Records without consecutive offsets are renumbered by validateAndAssignOffsets, but rejected by inspectBatch.
    if (atOnce.ok && atOnce.isRebuilt) assert.ok(!inspected.ok);
    else
      assert.deepEqual(
        [inspected.ok, inspected.ok || inspected.recordErrors],
        [atOnce.ok, atOnce.ok || atOnce.recordErrors],
      );
  }
});

test('accepts small batches that decompress to a hundred megabytes, even with another target compression', async () => {
  const records = [{ timestamp: NOW, key: null, value: Buffer.alloc(100_000_000) }];
  for (const [compression, targetCompression] of [
    ['zstd', 'producer'],
    ['gzip', 'zstd'],
    ['zstd', 'lz4'],
    ['lz4', 'gzip'],
  ] as [CompressionType, AppendOptions['targetCompression']][]) {
    const bytes = buildBatch({ records, compression });
    const rules = { ...options, targetCompression };
    assert.equal(validateAtOnce(bytes, rules, new ExpansionAllowance(() => {})), null, 'too large for one turn');
    let pauses = 0;
    const result = await inspectAndAssign(bytes, rules, async () => void pauses++);
    assert.ok(result.ok);
    assert.ok(pauses > 1000, 'yields to the event loop regularly');
    const [record] = new RecordBatch(result.bytes).records();
    assert.deepEqual([record?.offset, record?.value?.length], [1000, 100_000_000]);
  }
});

test('rejects batches that become too large or exceed the decompression limit, and limits the number of record errors', async () => {
  const zeros = [{ timestamp: NOW, key: null, value: Buffer.alloc(10_000_000) }];
  const grown = await inspectAndAssign(buildBatch({ records: zeros, compression: 'zstd' }), {
    ...options,
    targetCompression: 'uncompressed',
  });
  assert.ok(!grown.ok);
  assert.equal(grown.error, 10);

  const bounded = await inspectAndAssign(buildBatch({ records: zeros, compression: 'zstd' }), {
    ...options,
    maxDecompressedBytes: 9_000_000,
  });
  assert.ok(!bounded.ok);
  assert.deepEqual([bounded.error, bounded.message], [87, 'zstd: decompressed size exceeds 9000000 bytes']);

  const keyless = Array.from({ length: 300_000 }, () => ({ timestamp: NOW, key: null, value: null }));
  const bytes = buildBatch({ records: keyless, compression: 'zstd' });
  const rules = { ...options, compactedTopic: true };
  assert.equal(validateAtOnce(bytes, rules, new ExpansionAllowance(() => {})), null);

  const faulty = await inspectAndAssign(bytes, rules);
  assert.ok(!faulty.ok);
  assert.match(faulty.message, /due to 300000 record errors in total/);
  assert.equal(faulty.recordErrors.length, 10_000);
});
