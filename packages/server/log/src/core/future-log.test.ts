import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isAhead } from './future-log.ts';
import type { PartitionLog } from './partition-log.ts';

const logOf = (latestEpoch: number | null, writtenEndOffset: number, isEmpty = false): PartitionLog =>
  ({ state: { epochs: { latestEpoch }, writtenEndOffset }, isEmpty }) as unknown as PartitionLog;

test('the log with the later epoch is ahead, then the longer one; only the length counts if an epoch is unknown', () => {
  assert.equal(isAhead(logOf(2, 5), logOf(1, 9)), true);
  assert.equal(isAhead(logOf(1, 9), logOf(2, 5)), false);
  assert.equal(isAhead(logOf(2, 9), logOf(2, 5)), true);
  assert.equal(isAhead(logOf(2, 5), logOf(2, 5)), false);
  assert.equal(isAhead(logOf(2, 5), logOf(null, 9)), false);
  assert.equal(isAhead(logOf(null, 9), logOf(2, 5)), true);
  assert.equal(isAhead(logOf(null, 9, true), logOf(2, 5)), false);
});
