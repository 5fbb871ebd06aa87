import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { CorruptDataError } from '@skarab/base';
import { buildBatch, buildEndTransactionMarkerBatch, ControlRecordType } from '@skarab/records';
import { oldMessage, oldWrapper } from '@skarab/records/testing';
import { AssignedPartition } from './assigned-partition.ts';
import type { ConsumerRecord, RecordSource } from './consumer-record.ts';
import { type AbortedProducer, FetchedRecords } from './fetched-records.ts';

const bytes = { deserialize: (value: Uint8Array) => value };
const context = { topic: 't', isKey: false };
const source: RecordSource = {
  topic: 't',
  partition: 0,
  key: bytes,
  value: bytes,
  keyContext: context,
  valueContext: context,
};

function batch(baseOffset: number, count: number, producerId = -1): Uint8Array {
  const producer = producerId < 0 ? {} : { producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true };
  const records = Array.from({ length: count }, () => ({ timestamp: 0, key: null, value: Buffer.from('v') }));
  return buildBatch({ baseOffset, partitionLeaderEpoch: 3, ...producer, records });
}

function marker(baseOffset: number, producerId: number, type: 0 | 1): Uint8Array {
  const fields = {
    baseOffset,
    partitionLeaderEpoch: 3,
    producerId,
    producerEpoch: 0,
    coordinatorEpoch: 0,
    timestamp: 0,
  };
  return buildEndTransactionMarkerBatch({ ...fields, type });
}

function offsetsIn(parts: readonly Uint8Array[], start: number, aborted: readonly AbortedProducer[] = []): number[] {
  const fetched = new FetchedRecords(source, Buffer.concat(parts), { offset: start, epoch: -1 }, aborted, true);
  const records: ConsumerRecord<unknown, unknown>[] = [];
  for (let size = -1; size < records.length; ) {
    size = records.length;
    const taken: ConsumerRecord<unknown, unknown>[] = [];
    fetched.take(2, taken);
    records.push(...taken);
  }
  assert.ok(fetched.isDone);
  assert.deepEqual(fetched.next, fetched.end);
  return records.map(({ offset }) => offset);
}

test('starts in the middle of a batch and ignores an incomplete one', () => {
  assert.deepEqual(offsetsIn([batch(0, 5), batch(5, 2), batch(7, 9).subarray(0, 80)], 3), [3, 4, 5, 6]);
});

test('skips markers, and the records of aborted transactions', () => {
  const { ABORT, COMMIT } = ControlRecordType;
  const log = [
    batch(0, 2, 1),
    batch(2, 2, 2),
    batch(4, 1),
    marker(5, 1, ABORT),
    marker(6, 2, COMMIT),
    batch(7, 2, 1),
    marker(9, 1, COMMIT),
  ];
  assert.deepEqual(offsetsIn(log, 0), [0, 1, 2, 3, 4, 7, 8]);
  assert.deepEqual(offsetsIn(log, 0, [{ producerId: 1n, firstOffset: 0n }]), [2, 3, 4, 7, 8]);
});

test('reports a damaged batch', () => {
  const damaged = batch(0, 3);
  damaged[damaged.length - 1]! ^= 1;
  assert.throws(() => offsetsIn([damaged], 0), CorruptDataError);
});

test('returns the records before damaged ones first', () => {
  const damaged = batch(2, 3);
  // The size of the last but one record; each has 8 bytes.
  damaged[damaged.length - 16] = 0x7e;
  const log = Buffer.concat([batch(0, 2), damaged]);
  for (const [checksCrcs, count] of [[true, 2] as const, [false, 3] as const]) {
    const fetched = new FetchedRecords(source, log, { offset: 0, epoch: -1 }, [], checksCrcs);
    const records: ConsumerRecord<unknown, unknown>[] = [];
    fetched.take(9, records);
    assert.deepEqual([records.length, fetched.next], [count, { offset: count, epoch: 3 }]);
    for (let i = 0; i < 2; i++) assert.throws(() => fetched.take(9, []), CorruptDataError);
  }
});

test('reads messages of the formats v0 and v1, plain and compressed, beside batches', () => {
  const message = (magic: 0 | 1, offset: number) => oldMessage({ magic, offset, value: Buffer.from('v') });
  const wrapper = oldWrapper('gzip', Buffer.concat([message(1, 0), message(1, 1)]), { magic: 1, offset: 3 });
  const log = [message(0, 0), message(1, 1), wrapper, batch(4, 1)];
  assert.deepEqual(offsetsIn(log, 0), [0, 1, 2, 3, 4]);
  assert.deepEqual(offsetsIn(log.slice(2), 3), [3, 4]);
});

test('a batch has the records of several small responses, also after it was interrupted', () => {
  const partition = new AssignedPartition(source);
  partition.seek({ offset: 1, epoch: -1 });
  const add = (parts: readonly Uint8Array[], aborted: readonly AbortedProducer[] = []): void =>
    partition.add(new FetchedRecords(source, Buffer.concat(parts), partition.fetchPosition, aborted, true));
  const aborted = [{ producerId: 1n, firstOffset: 3n }];
  add([batch(0, 2), batch(2, 1).subarray(0, 30)]);
  add([batch(2, 1), batch(3, 1, 1)], aborted);
  add([batch(4, 1, 1), marker(5, 1, ControlRecordType.ABORT)], aborted);
  add([batch(6, 1, 1)]);
  add([batch(7, 1)]);

  const delivery = partition.take(3)!;
  const offsetsOf = (records: readonly { offset: number }[]): number[] => records.map(({ offset }) => offset);
  assert.deepEqual(offsetsOf(delivery.records), [1, 2, 6]);

  delivery.done = 1;
  partition.finish(delivery);
  add([batch(8, 1)]);
  add([batch(9, 1)]);
  assert.deepEqual(offsetsOf(partition.takeFinished(9)), [2, 6, 7]);
  assert.deepEqual(offsetsOf(partition.takeFinished(9)), [8, 9]);
});
