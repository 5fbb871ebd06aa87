import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WriteStalls } from './write-stalls.ts';

const FULL_BATCH_BYTES = 15_000;
const SMALL_BATCH_BYTES = 1100;

test('expects no write to block while all are fast', () => {
  const stalls = new WriteStalls(() => 0);
  stalls.onWritten(0, 9, false);
  stalls.onWritten(10, 34, true);
  assert.equal(stalls.blockingWriteBytes(35), Number.POSITIVE_INFINITY);
});

test('expects a full batch of the default size to block after a stall, but not a small one', () => {
  const stalls = new WriteStalls(() => 0);
  stalls.onWritten(0, 10, false);
  assert.ok(stalls.blockingWriteBytes(11) <= FULL_BATCH_BYTES);
  assert.ok(stalls.blockingWriteBytes(11) > SMALL_BATCH_BYTES);
});

test('remembers the longest stall for more than 100 times its length, and then forgets it', () => {
  const stalls = new WriteStalls(() => 0);
  stalls.onWritten(0, 200, false);
  assert.ok(stalls.blockingWriteBytes(20_200) <= FULL_BATCH_BYTES);
  assert.equal(stalls.blockingWriteBytes(30_200), Number.POSITIVE_INFINITY);
});

test('forgets a short stall within seconds, but not a long one before it', () => {
  const stalls = new WriteStalls(() => 0);
  stalls.onWritten(0, 10, false);
  assert.equal(stalls.blockingWriteBytes(3010), Number.POSITIVE_INFINITY);
  stalls.onWritten(4000, 4200, false);
  stalls.onWritten(5000, 5010, false);
  assert.ok(stalls.blockingWriteBytes(30_000) <= FULL_BATCH_BYTES);
});

test('a stall in the thread pool is remembered too', () => {
  const stalls = new WriteStalls(() => 0);
  stalls.onWritten(0, 10, false);
  stalls.onWritten(2000, 2025, true);
  assert.ok(stalls.blockingWriteBytes(9000) <= FULL_BATCH_BYTES);
});

test('counts no stall if a write has waited for a CPU', () => {
  let waitMs = 500;
  const stalls = new WriteStalls(() => waitMs);
  stalls.onWriting(0);
  waitMs += 18;
  stalls.onWritten(0, 20, false);
  assert.equal(stalls.blockingWriteBytes(21), Number.POSITIVE_INFINITY);
});

test('counts a stall if the wait for a CPU came before the write', () => {
  let waitMs = 0;
  const stalls = new WriteStalls(() => waitMs);
  stalls.onWriting(0);
  stalls.onWritten(0, 1, false);
  waitMs += 50;
  stalls.onWriting(60);
  stalls.onWritten(60, 80, false);
  assert.ok(stalls.blockingWriteBytes(81) <= FULL_BATCH_BYTES);
});
