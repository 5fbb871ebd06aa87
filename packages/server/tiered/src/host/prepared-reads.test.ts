/** The memory of remote reads, with clients that receive slowly or never. */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { type ByteSource, silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import type { RemoteSegment } from '../core/remote-segment.ts';
import { TieringCounts } from '../core/tiering-counts.ts';
import type { TieredReplica, TieringEnvironment } from '../ports.ts';
import { PreparedReads } from './prepared-reads.ts';

const MAX_BYTES = 4 << 20;
/** So many reads of the largest size fill the budget. */
const FULL = 8;

function newReads(clock: ManualClock): PreparedReads {
  return new PreparedReads({
    config: () => ({ get: () => 100 }),
    quotas: { fetch: { record: () => {}, isExceeded: () => false } },
    store: { read: async (_: unknown, position: number, target: Uint8Array) => void target.fill(position) },
    counts: new TieringCounts(),
    logger: silentLogger,
    signal: new AbortController().signal,
    clock,
  } as unknown as TieringEnvironment);
}

async function withFullBudget() {
  const clock = new ManualClock(0);
  const reads = newReads(clock);
  const replica = { topic: 't', log: { tier: { version: 0 } } } as TieredReplica;
  const loaded: Uint8Array[] = [];

  const load = async (memory: Uint8Array) => {
    const records = Buffer.from(memory.buffer).fill(0, 0, 100);
    records.writeInt32BE(88, 8);
    loaded.push(records);
    return { records, abortedTransactions: null, origin: { segment: {} as RemoteSegment, position: 40 } };
  };

  const take = (startOffset: number) =>
    reads.take(replica, { startOffset, maxBytes: MAX_BYTES, minOneMessage: true, isCommitted: false }, load);
  const pass = async (ms: number): Promise<void> => {
    clock.advance(ms);
    await settled();
  };

  for (let offset = 0; offset <= FULL; offset++) take(offset);
  await settled();
  const sources = Array.from({ length: FULL }, (_, offset) => (take(offset) as { records: ByteSource }).records);
  return { loaded, sources, pass, take };
}

test('takes the memory of a slow client after a second if another read needs it, and sends it the rest from the store', async () => {
  const { loaded, sources, pass } = await withFullBudget();
  await pass(900);
  assert.equal(loaded.length, FULL);
  await pass(200);
  assert.equal(loaded.length, FULL + 1);
  const target = new Uint8Array(3);
  assert.deepEqual([await sources[0]!.readInto(2, target), [...target]], [3, [42, 42, 42]]);
  assert.equal(await sources[0]!.readInto(MAX_BYTES - 1, target), 1);
  assert.equal(sources[1]!.readInto(0, new Uint8Array(1)), 1);
});

test('takes the memory of records that have been sent before that of a slow client', async () => {
  const { loaded, sources, pass, take } = await withFullBudget();
  await pass(1100);
  sources[7]!.release();
  take(FULL + 1);
  assert.equal(loaded.length, FULL + 2);
  assert.equal(sources[1]!.readInto(0, new Uint8Array(1)), 1);
});

test('starts a queued read as soon as records are sent, and frees all memory once nobody reads', async () => {
  const { loaded, sources, pass } = await withFullBudget();
  for (const source of sources) source.release();
  assert.equal(loaded.length, FULL + 1);
  for (const ms of [0, 5000, 5000, 5000]) await pass(ms);
  assert.deepEqual(new Set(loaded.map(({ length }) => length)), new Set([0]));
});

test('reads ahead for a fetch that takes a whole large read, while half of the memory is free', async () => {
  const reads = newReads(new ManualClock(0));
  const replica = { topic: 't', log: { localStartOffset: 100, tier: { version: 0 } } } as TieredReplica;
  const offsets: number[] = [];
  const load = async (memory: Uint8Array, startOffset: number) => {
    const records = Buffer.from(memory.buffer).fill(0, 0, 100);
    records.writeInt32BE(88, 8);
    offsets.push(startOffset);
    return { records, abortedTransactions: null, nextOffset: startOffset + 1 };
  };

  /** Fetches until it gets records, and returns the offsets that were read meanwhile. */
  const fetch = async (startOffset: number, maxBytes = MAX_BYTES, isSlow = false): Promise<number[]> => {
    for (;;) {
      const read = reads.take(replica, { startOffset, maxBytes, minOneMessage: true, isCommitted: false }, load);
      await settled();
      if (typeof read !== 'object' || !('records' in read)) continue;
      if (!isSlow) (read.records as ByteSource).release();
      return offsets.splice(0);
    }
  };

  assert.deepEqual(await fetch(0), [0, 1]);
  for (let offset = 1; offset < 2 * FULL; offset++) assert.deepEqual(await fetch(offset), [offset + 1]);
  assert.deepEqual(await fetch(2 * FULL, MAX_BYTES / 2), [], 'a part of a read');
  assert.deepEqual(await fetch(50, 100_000), [50], 'a small read');
  assert.deepEqual(await fetch(99), [99], 'the last remote records');
  assert.deepEqual(await fetch(60, MAX_BYTES, true), [60, 61]);
  assert.deepEqual(await fetch(70, MAX_BYTES, true), [70, 71]);
  assert.deepEqual(await fetch(80, MAX_BYTES, true), [80], 'too little memory');
});
