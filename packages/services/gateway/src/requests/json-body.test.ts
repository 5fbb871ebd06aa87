import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '@skarab/base';
import { HttpError } from '@skarab/http';
import { jsonIn as jsonWith, recordJsonIn } from './json-body.ts';

const jsonIn = (body: Uint8Array): Promise<unknown> => jsonWith(body, systemClock);
const parse = (value: unknown): Promise<unknown> => jsonIn(Buffer.from(JSON.stringify(value)));

test('reads long documents like short ones', async () => {
  const text = 'x{[\\"é'.repeat(100);
  const records = Array.from({ length: 500 }, (_, at) => ({ key: text, value: [{ at }, text], at }));
  for (const document of [
    records,
    { records, empty: [], numbers: [1, [{ a: 1 }], text], nested: { records }, one: text },
    [[records], 1, null, ...records],
    text.repeat(100),
  ])
    assert.deepEqual(await parse(document), document);
  const long = `{"records":[{"n":12345678901234567890}],"text":"${'x'.repeat(100_000)}"}`;
  assert.match(JSON.stringify(await jsonIn(Buffer.from(long))), /"n":12345678901234567890/);
});

test('refuses anything but JSON, and what would take too long', async () => {
  const spaces = ' '.repeat(100_000);
  for (const text of ['{', '[{]', '[{}', '[{}}]', '[{} {}]', '{"a":[{"b":}]}', '\u0000'])
    for (const document of [text, spaces + text])
      await assert.rejects(jsonIn(Buffer.from(document)), { status: 400 }, document.trim());
  await assert.rejects(jsonIn(Buffer.concat([Buffer.from(`${spaces}"`), Buffer.from([0xff, 0x22])])), { status: 400 });
  await assert.rejects(parse(Array.from({ length: 20_000 }, () => ({}))), { status: 413, message: /10000 records/ });
  const record = Array.from({ length: 20_000 }, (_, at) => ({ at }));
  assert.deepEqual(recordJsonIn(Buffer.from(JSON.stringify(record))), record);
  await assert.rejects(parse([{ value: 'x'.repeat(3 << 20) }]), HttpError);
});

test('parses a large body in many turns of the event loop', async () => {
  const records = Array.from({ length: 4000 }, () => ({ value: 'x'.repeat(1000) }));
  let turns = 0;
  const count = (): void => {
    turns++;
    next = setImmediate(count);
  };
  let next = setImmediate(count);
  assert.deepEqual(await parse({ records }), { records });
  clearImmediate(next);
  assert.ok(turns > 20, `only ${turns} turns`);
});
