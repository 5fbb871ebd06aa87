/** Messages of the formats v0 and v1, which partitions of old clusters still begin with. */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { toBytes } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import { iterateBatches, RecordReader } from '@skarab/records';
import { oldMessage, oldWrapper } from '@skarab/records/testing';
import { batchOf, LogFixture, readAll, START_MS } from '../testing/log-fixture.ts';
import { at, ManagerFixture } from '../testing/manager-fixture.ts';

const message = (magic: 0 | 1, offset: number, value: string, timestamp = 0): Buffer =>
  oldMessage({ magic, offset, timestamp, value: Buffer.from(value) });
const MESSAGES = Buffer.concat([
  message(0, 0, 'a'),
  oldWrapper('gzip', Buffer.concat([message(0, 1, 'b'), message(0, 2, 'c')]), { magic: 0, offset: 2 }),
  message(1, 3, 'd', 100),
  oldWrapper('snappy', Buffer.concat([message(1, 0, 'e', 200), message(1, 1, 'f', 300)]), {
    magic: 1,
    offset: 5,
    timestamp: 300,
  }),
  batchOf(['g'], { baseOffset: 6, partitionLeaderEpoch: 0 }),
]);
const VALUES = ['0:a', '1:b', '2:c', '3:d', '4:e', '5:f', '6:g'];

test('a follower stores them byte for byte, and finds them by time before and after a recovery', () => {
  const fixture = new LogFixture();
  const log = fixture.open();
  const { errorCode, firstOffset, lastOffset } = log.appendAsFollower(MESSAGES, { leaderEpoch: 0 });
  fixture.endTurn();
  assert.deepEqual([errorCode, firstOffset, lastOffset], [ErrorCode.NONE, 0, 6]);
  for (const open of [() => log, () => fixture.open({ isClean: false })]) {
    const opened = open();
    const { records } = opened.read({ startOffset: 0, maxBytes: 10_000, minOneMessage: true, upperBound: 'logEnd' });
    assert.ok(MESSAGES.equals(toBytes(records)));
    const found = [50, 150, 250, START_MS].map((timestamp) => opened.offsetForTimestamp(timestamp)?.offset);
    assert.deepEqual(found, [3, 4, 5, 6]);
  }
});

test('a follower rejects one with a wrong CRC, and a producer may not send any', () => {
  const log = new LogFixture().open();
  const damaged = message(1, 0, 'value').fill('?', 38);
  assert.equal(log.appendAsFollower(damaged, { leaderEpoch: 0 }).errorCode, ErrorCode.CORRUPT_MESSAGE);
  assert.notEqual(log.appendAsLeader(message(1, 0, 'value'), { leaderEpoch: 0 }).errorCode, ErrorCode.NONE);
});

test('they move to another log directory', async () => {
  const fixture = new ManagerFixture();
  const manager = await fixture.open({ logDirs: ['/a', '/b'] });
  manager.getOrCreate(at('t'), { directory: '/a' }).appendAsFollower(MESSAGES, { leaderEpoch: 0 });
  manager.moves.begin(at('t'), '/b');
  while ((await manager.moves.copy(at('t'), 1)) > 0);
  await manager.moves.settle(at('t'));
  assert.deepEqual(readAll(manager.moves.maybeReplace(at('t'))!), VALUES);
});

test('the reader of consumers returns their offsets, times and values', () => {
  const read: string[] = [];
  for (const batch of iterateBatches(MESSAGES)) {
    for (const reader = new RecordReader(batch); reader.next(); ) {
      read.push(`${reader.offset}:${String.fromCharCode(reader.bytes[reader.valueStart]!)} ${reader.timestamp}`);
    }
  }
  const times = [-1, -1, -1, 100, 200, 300, START_MS];
  assert.deepEqual(
    read,
    VALUES.map((value, i) => `${value} ${times[i]}`),
  );
});

test('they move although the log starts within a compressed message', async () => {
  for (const startOffset of [1, 2, 4, 5]) {
    const manager = await new ManagerFixture().open({ logDirs: ['/a', '/b'] });
    const log = manager.getOrCreate(at('t'), { directory: '/a' });
    log.appendAsFollower(MESSAGES, { leaderEpoch: 0 });
    manager.moves.begin(at('t'), '/b');
    await manager.moves.copy(at('t'), 1);
    log.updateHighWatermark(7);
    log.maybeIncrementLogStartOffset(startOffset);
    while ((await manager.moves.copy(at('t'), 1)) > 0);
    await manager.moves.settle(at('t'));
    const moved = manager.moves.maybeReplace(at('t'))!;
    assert.equal(moved.logStartOffset, startOffset);
    assert.deepEqual(readAll(moved).slice(startOffset - 7), VALUES.slice(startOffset));
  }
});
