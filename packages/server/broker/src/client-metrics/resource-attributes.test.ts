import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CorruptDataError } from '@skarab/base';
import { withResourceAttributes } from './resource-attributes.ts';

/** A length-delimited field. */
const field = (number: number, ...parts: readonly (Buffer | string)[]): Buffer => {
  const value = Buffer.concat(parts.map((part) => Buffer.from(part as string)));
  assert(value.length < 128);
  return Buffer.concat([Buffer.from([number * 8 + 2, value.length]), value]);
};
const attribute = (name: string, value: string): Buffer => field(1, field(1, name), field(2, field(1, value)));

test('adds attributes to every resource, and replaces those of the client', () => {
  const metrics = field(2, 'some metrics');
  const count = Buffer.from([0x10, 0x07]);
  const pushed = Buffer.concat([
    field(1, field(1, attribute('group', 'g'), attribute('principal', 'forged'), count), metrics),
    field(1, metrics),
  ]);
  const principal = attribute('principal', 'User:a');
  assert.deepEqual(
    withResourceAttributes(pushed, new Map([['principal', 'User:a']])),
    Buffer.concat([
      field(1, field(1, attribute('group', 'g'), count, principal), metrics),
      field(1, field(1, principal), metrics),
    ]),
  );
});

test('merges equal resources, which Java clients repeat for every metric', () => {
  const client = field(1, attribute('group', 'g'));
  const pushed = Buffer.concat([
    field(1, client, field(2, 'a')),
    field(1, field(2, 'b')),
    field(1, client, field(2, 'c')),
  ]);
  assert.deepEqual(
    withResourceAttributes(pushed, new Map()),
    Buffer.concat([field(1, client, field(2, 'a'), field(2, 'c')), field(1, field(1), field(2, 'b'))]),
  );
});

test('rejects messages that are slow to read or would grow much', () => {
  const manyResources = Buffer.concat(
    Array.from({ length: 17 }, (_, i) => field(1, field(1, attribute('a', String(i))))),
  );
  const manyFields = Buffer.alloc(200_000, Buffer.from([0x0a, 0]));
  for (const pushed of [manyResources, manyFields])
    assert.throws(() => withResourceAttributes(pushed, new Map()), /too many/);
});

test('rejects malformed messages', () => {
  for (const bytes of [
    [0x0a],
    [0x0a, 5, 1],
    [0x0b],
    [0x80, 0x80],
    [0x0a, 2, 0x0a, 9],
    [0x08, ...new Array(11).fill(0xff)],
  ])
    assert.throws(() => withResourceAttributes(Buffer.from(bytes), new Map()), CorruptDataError, String(bytes));
});
