import { strict as assert } from 'node:assert';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import type { ByteSource } from '@skarab/base';
import type { RecordsPayload } from './values.ts';
import { Writer } from './writer.ts';

const hex = (chunk: RecordsPayload | undefined): string => Buffer.from(chunk as Uint8Array).toString('hex');

const fileOf = (bytes: Uint8Array): ByteSource => ({
  byteLength: bytes.length,
  readInto: (offset, target) => {
    target.set(bytes.subarray(offset));
    return bytes.length - offset;
  },
  release: () => {},
});

test('small records share a chunk with the fields around them', () => {
  const writer = new Writer(16);
  writer.int8(1);
  writer.records(Uint8Array.of(7, 8, 9), true);
  writer.int8(2);
  assert.deepEqual(writer.chunks().map(hex), ['010407080902']);
});

test('large records and files become separate chunks without being copied', () => {
  const payload = new Uint8Array(5000);
  const file = fileOf(new Uint8Array(1000));
  const writer = new Writer();
  writer.int8(1);
  writer.records(payload, true);
  writer.records(file, false);
  writer.records(new Uint8Array(0), true);
  writer.int8(2);
  assert.equal(writer.size, 1 + 2 + 5000 + 4 + 1000 + 1 + 1);
  const chunks = writer.chunks();
  assert.equal(chunks.length, 5);
  assert.equal(hex(chunks[0]), '018927');
  assert.equal(chunks[1], payload);
  assert.equal(hex(chunks[2]), '000003e8');
  assert.equal(chunks[3], file);
  assert.equal(hex(chunks[4]), '0102');
});

test('toBytes reads records from storage', () => {
  const writer = new Writer();
  writer.records(fileOf(Uint8Array.of(7, 8)), true);
  writer.int8(1);
  assert.equal(hex(writer.toBytes()), '03070801');
});

test('concurrent writers do not share bytes', () => {
  const first = new Writer();
  const second = new Writer();
  first.int32(1);
  second.int32(2);
  first.int32(3);
  second.int32(4);
  assert.equal(hex(first.toBytes()), '0000000100000003');
  assert.equal(hex(second.toBytes()), '0000000200000004');
});

test('returned bytes are not overwritten by later writers', () => {
  const results: Uint8Array[] = [];
  for (let i = 0; i < 50_000; i++) {
    const writer = new Writer();
    writer.int32(i);
    writer.string('skarab', true);
    results.push(writer.toBytes());
  }
  for (const [i, bytes] of results.entries()) assert.equal(Buffer.from(bytes).readInt32BE(0), i);
});

test('grows beyond its capacity', () => {
  for (const capacity of [undefined, 0, 1, 10]) {
    const writer = new Writer(capacity);
    for (let i = 0; i < 40_000; i++) writer.int32(i);
    const bytes = Buffer.from(writer.toBytes());
    assert.equal(bytes.length, 160_000);
    for (let i = 0; i < 40_000; i++) assert.equal(bytes.readInt32BE(i * 4), i);
  }
});

test('keeps finished chunks when it grows', () => {
  const writer = new Writer(8);
  writer.int32(7);
  writer.records(Uint8Array.of(1, 2, 3, 4), true);
  writer.rawBytes(new Uint8Array(100).fill(5));
  assert.deepEqual(writer.chunks().map(hex), ['0000000705', '01020304', '05'.repeat(100)]);
});
