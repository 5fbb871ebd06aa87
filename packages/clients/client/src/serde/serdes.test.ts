import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { json } from './json.ts';
import type { Serde } from './serde.ts';
import { boolean, float32, float64, int16, int32, int64, text } from './serdes.ts';

const context = { topic: 't', isKey: false };
const noHeaders = { header: () => undefined };

function bytesOf<T>(serde: Serde<T>, value: T): string {
  const bytes = Buffer.from(serde.serialize(value, context) as Uint8Array);
  assert.deepEqual(serde.deserialize(bytes, context, noHeaders), value);
  return bytes.toString('hex');
}

test('values have the bytes of Java’s serializers', () => {
  assert.equal(bytesOf(text, 'aé'), '61c3a9');
  assert.equal(bytesOf(json<{ a: number }>(), { a: 1 }), '7b2261223a317d');
  assert.equal(bytesOf(boolean, true), '01');
  assert.equal(bytesOf(int16, -2), 'fffe');
  assert.equal(bytesOf(int32, 258), '00000102');
  assert.equal(bytesOf(int64, -1n), 'ffffffffffffffff');
  assert.equal(bytesOf(float32, 1.5), '3fc00000');
  assert.equal(bytesOf(float64, 1.5), '3ff8000000000000');
  assert.throws(() => int32.deserialize(Buffer.alloc(3), context, noHeaders), /Expected 4 bytes, got 3/);
});

test('a value of another type is refused, instead of being written as 0 or as a tombstone', () => {
  const wrong: [Serde<unknown>, unknown][] = [
    [json(), () => 1],
    [json(), { toJSON() {} }],
    [boolean as Serde<unknown>, 'false'],
    [int16 as Serde<unknown>, 1.5],
    [int32 as Serde<unknown>, Number.NaN],
    [float32 as Serde<unknown>, {}],
    [float64 as Serde<unknown>, 'one'],
  ];
  for (const [serde, value] of wrong)
    assert.throws(() => serde.serialize(value as never, context), { code: 'INVALID_RECORD' });
});
