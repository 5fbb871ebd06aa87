import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type AppendOptions, validateAtOnce } from './append-validation.ts';
import { buildBatch } from './batch-builder.ts';
import { ExpansionAllowance } from './one-turn.ts';

const NOW = 1_700_000_000_000;
const options: AppendOptions = {
  offsetStart: 0,
  nowMs: NOW,
  timestampType: 'CreateTime',
  timestampBeforeMaxMs: 1000,
  timestampAfterMaxMs: 1000,
  compactedTopic: false,
  topicPartition: 'topic-0',
  leaderEpoch: 7,
  origin: 'client',
  targetCompression: 'producer',
  maxMessageBytes: 1_000_000,
};

test('only a few batches with extreme compression ratios are validated per turn; normal ones are not limited', () => {
  const turns: (() => void)[] = [];
  const allowance = new ExpansionAllowance((callback) => turns.push(callback));
  const batchOf = (value: Buffer) =>
    buildBatch({ compression: 'zstd', records: [{ timestamp: NOW, key: null, value }] });
  const ordinary = batchOf(Buffer.alloc(50_000, 'ordinary '));
  const isChecked = (bytes: Uint8Array): boolean => validateAtOnce(bytes.slice(), options, allowance) !== null;
  for (let turn = 0; turn < 2; turn++) {
    const swelling = Array.from({ length: 100 }, () => isChecked(batchOf(Buffer.alloc(1_500_000))));
    assert.deepEqual([swelling.indexOf(false), swelling.lastIndexOf(true)], [5, 4]);
    assert.ok(Array.from({ length: 1000 }, () => isChecked(ordinary)).every(Boolean));
    assert.equal(turns.length, 1);
    turns.pop()!();
  }
});
