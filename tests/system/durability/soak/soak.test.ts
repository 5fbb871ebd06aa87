import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReceivedRecords } from './received-records.ts';
import { Soak } from './soak.ts';

test('clients process every record while members, tokens and the broker change', async (t) => {
  assert.deepEqual(await Soak.run(12_000, (line) => t.diagnostic(line)), []);
});

test('a skipped record is a gap, and a repeated one is counted', () => {
  const received = new ReceivedRecords();
  for (const number of [0, 1, 1, 3]) received.take(0, number);
  assert.deepEqual(received.gaps, ['partition 0 continues with 3 instead of 2']);
  assert.equal(received.repeated, 1);
  assert.deepEqual([received.isComplete([4]), received.isComplete([4, 1])], [true, false]);
});
