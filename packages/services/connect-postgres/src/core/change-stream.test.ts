import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Properties, SourceItem, SourceKey, SourceRecord } from '@skarab/connector';
import { captureWith, change, insert, tableWith } from '../../test/tables.ts';
import { ChangeStream } from './change-stream.ts';
import { readOffset } from './offset.ts';
import type { Message } from './pgoutput.ts';
import { RecordFactory } from './record-factory.ts';

type Item = SourceRecord & { sourceOffset: SourceKey };

const begin = (xid: number, lsn: number, commitLsn: number): Message => ({
  kind: 'BEGIN',
  xid,
  lsn: BigInt(lsn),
  commitLsn: BigInt(commitLsn),
  commitTimeUs: 1n,
});
const commit = (lsn: number): Message => ({ kind: 'COMMIT', lsn: BigInt(lsn) });
const keepalive = (lsn: number): Message => ({ kind: 'keepalive', lsn: BigInt(lsn), wantsReply: false });
const message = (lsn: number, isTransactional: boolean): Message => ({
  kind: 'MESSAGE',
  lsn: BigInt(lsn),
  isTransactional,
  prefix: `m${lsn}`,
  content: Buffer.alloc(0),
});

/**
 * What the server sends from a position, with the position at which each part is decided. The transaction 7 began first
 * and commits last.
 */
const WAL: [decidedAt: number, messages: Message[]][] = [
  [
    40,
    [
      begin(8, 20, 40),
      insert(20, '1', 'a'),
      insert(20, '2', 'a'),
      insert(20, '3', 'a'),
      change(30, ['1', null], ['4', 'b']),
      commit(50),
    ],
  ],
  [55, [message(60, false)]],
  [
    80,
    [
      begin(7, 10, 80),
      insert(10, '5', 'c'),
      message(70, true),
      change(70, ['2', null], undefined),
      insert(75, '6', 'c'),
      commit(90),
    ],
  ],
];

function streamFrom(offset?: SourceKey, settings: Properties = {}): ChangeStream {
  const capture = captureWith(settings);
  const stored = offset && readOffset(offset);
  const start = {
    lsn: stored?.lsn ?? 5n,
    isStored: stored !== undefined,
    resume: stored?.resume,
    walEnd: 90n,
    endsTransactions: false,
  };
  const stream = new ChangeStream(capture, new RecordFactory(capture.settings, 'run'), start);
  stream.tables.set(1, tableWith(capture));
  return stream;
}

function feed(stream: ChangeStream, messages: readonly Message[]): Item[] {
  const out: SourceItem[] = [];
  for (const each of messages) stream.accept(each, out);
  return out as Item[];
}

function itemsAfter(offset?: SourceKey, settings: Properties = {}): Item[] {
  const stream = streamFrom(offset, settings);
  return feed(
    stream,
    WAL.filter(([decidedAt]) => decidedAt >= stream.reached).flatMap(([, messages]) => messages),
  );
}

const brief = (items: readonly Item[]): string[] =>
  items
    .filter(({ topic }) => topic !== undefined)
    .map(({ key, value }) => `${(value as { op?: string } | null)?.op ?? '-'}${Object.values(key as object)}`);

test('a delete has a tombstone, and a new key is a delete and an insert', () => {
  assert.deepEqual(brief(itemsAfter()), ['c1', 'c2', 'c3', 'd1', '-1', 'c4', 'mm60', 'c5', 'mm70', 'd2', '-2', 'c6']);
});

for (const settings of [{}, { 'provide.transaction.metadata': 'true' }] as Properties[])
  test(`the offset of each item resumes exactly after it, with ${JSON.stringify(settings)}`, () => {
    const all = itemsAfter(undefined, settings);
    const withoutSource = (items: readonly Item[]) =>
      items.map((item) => ({ ...item, value: { ...(item.value as object), source: null } }));
    for (const [index, { sourceOffset }] of all.entries())
      assert.deepEqual(
        withoutSource(itemsAfter(sourceOffset, settings)),
        withoutSource(all.slice(index + 1)),
        `after item ${index}`,
      );
  });

test('an offset never lets the slot pass a transaction that has records left', () => {
  const confirmable = itemsAfter().map(({ sourceOffset }) => Number(readOffset(sourceOffset).lsn));
  assert.deepEqual(confirmable, [5, 5, 5, 5, 5, 5, 50, 60, 60, 60, 60, 60, 60, 90]);
});

test("Debezium's offset within a COPY resumes after its count, and that of a delete repeats the tombstone", () => {
  const offset = { lsn_commit: 5, lsn_proc: 20, lsn: 20, txId: 8, messageType: 'INSERT', lsn_events_processed: 2 };
  assert.deepEqual(brief(itemsAfter(offset)).slice(0, 2), ['c3', 'd1']);
  assert.deepEqual(brief(itemsAfter({ lsn_commit: 60, lsn_proc: 70, lsn: 70, txId: 7, messageType: 'DELETE' })), [
    '-2',
    'c6',
  ]);
});

test('a place in another transaction skips nothing', () => {
  assert.equal(brief(itemsAfter({ lsn_commit: 5, lsn: 75, txId: 99, messageType: 'INSERT' })).length, 12);
});

test('a keepalive advances the position, but not within a transaction, and never backwards', () => {
  const stream = streamFrom();
  feed(stream, [keepalive(9), keepalive(7)]);
  assert.equal(stream.position().sourceOffset['lsn_commit'], 9);
  const [record] = feed(stream, [begin(8, 20, 40), keepalive(45), insert(20, '1', 'a')]);
  assert.equal(record!.sourceOffset['lsn_commit'], 9);
});

test('a keepalive before the partly delivered transaction keeps the place in it, unless the transaction cannot come any more', () => {
  const stream = streamFrom({ lsn_commit: 5, lsn: 20, txId: 8, messageType: 'INSERT' });
  feed(stream, [keepalive(30)]);
  assert.equal(stream.isBetweenTransactions, false);
  feed(stream, [keepalive(90)]);
  assert.equal(stream.isBetweenTransactions, true);
});

test("a snapshot's position is passed before a transaction that commits at it, and after one that commits earlier", () => {
  assert.equal(streamFrom().hasPassed(40n, begin(8, 20, 40)), true);
  assert.equal(streamFrom().hasPassed(41n, begin(8, 20, 40)), false);
});

test('positions beyond 2^53 stay exact', () => {
  const lsn = 2n ** 60n + 1n;
  assert.equal(streamFrom({ lsn_commit: lsn }).position().sourceOffset['lsn'], lsn);
});
