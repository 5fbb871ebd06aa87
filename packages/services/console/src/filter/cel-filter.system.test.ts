import assert from 'node:assert/strict';
import { afterEach, beforeEach, test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import { simulateDelay } from '../../../../../tests/harness/delays.ts';
import { until } from '../../../../../tests/harness/eventually.ts';
import { CelFilter } from './cel-filter.ts';
import { FilterThreads } from './filter-threads.ts';
import type { FilterField, FilterRecord } from './record-batch.ts';

const NUMBERS = JSON.stringify([...Array(100_000).keys()]);
const ENDLESS = 'value.all(x, value.all(y, value.all(z, x + y + z >= 0)))';
const { signal: never } = new AbortController();

let clock: ManualClock;
let threads: FilterThreads;

beforeEach(() => {
  clock = new ManualClock(0);
  threads = new FilterThreads(clock);
});
afterEach(() => threads.close());

function recordOf(given: string | FilterField): FilterRecord {
  const value = typeof given === 'string' ? Buffer.from(given) : given;
  return { partition: 1, offset: 2, timestamp: 3, key: null, value, headers: [{ name: 'é', value }] };
}

const verdictsOf = async (expression: string, ...values: (string | FilterField)[]) =>
  (await CelFilter.compile(expression, threads, never)).evaluateAll(values.map(recordOf), never);

test('a filter sees each variable and each kind of field, and JSON with all digits; an idle thread ends', async () => {
  const json = '{"a":{"n":[1,9223372036854775807,1e30,0.5]},"none":null,"rawJSON":"1"}';
  for (const expression of [
    'value.a.n == [1, 9223372036854775807, 1e30, 0.5] && value.a.n[1] != 9223372036854775806',
    'value.size() == 3 && value.exists(name, name == "none") && value.none == null && !has(value.toString)',
    'value == {"rawJSON": "1", "none": null, "a": value.a} && {"n": value.a.n} == value.a',
    'key == null && [partition, offset, timestamp] == [1, 2, 3] && headers["é"].startsWith("{") && has(value.a)',
    'string(bytes(value.rawJSON + "é") + b"x") == "1éx"',
  ])
    assert.deepEqual(await verdictsOf(expression, json, { format: 'schema', text: json }), [true, true], expression);

  const fields = [
    null,
    '',
    '{é',
    Buffer.from([0, 0, 0, 7]),
    Buffer.from([0xff]),
    { format: 'hidden', text: 'é*' } as const,
  ];
  assert.deepEqual(await verdictsOf('value in [null, "", "{é", 7, "ff", "é*"]', ...fields, 'other'), [
    ...fields.map(() => true),
    false,
  ]);
  assert.equal(threads.count, 1);
  clock.advance(10_000);
  await until(() => threads.count === 0);
});

test('records that fill several groups keep their order, and one that is too large fails alone', async () => {
  const values = [3000, 2000, 1, 3000, 5000, 1].map((kilobytes, index) => `${index}`.padEnd(1000 * kilobytes));
  assert.deepEqual(await verdictsOf('value.startsWith("1") || value.startsWith("3")', ...values), [
    ...[false, true, false, true],
    'the record is too large for a CEL filter',
    false,
  ]);
});

test('the thread of a filter ends when its time is over, when its search stops, and when the console closes', async () => {
  const stop = new AbortController();
  for (const [end, message] of [
    [() => clock.advance(5000), /too slow/],
    [() => stop.abort(new Error('stopped')), /stopped/],
    [() => threads.close(), /shutting down/],
  ] as const) {
    const filter = await CelFilter.compile(ENDLESS, threads, never);
    const results = filter.evaluateAll([recordOf(NUMBERS)], stop.signal.aborted ? never : stop.signal);
    const failed = assert.rejects(results, message);
    await simulateDelay(20);
    await Promise.all([end(), failed]);
    assert.equal(threads.count, 0);
  }
});

test('one search takes at most two threads, and all of them four', async () => {
  const stop = new AbortController();
  const filters: CelFilter[] = [];
  while (filters.length < 3) filters.push(await CelFilter.compile(ENDLESS, threads, never));
  const runs = filters.map((filter) => {
    const all = [1, 2, 3].map(() => assert.rejects(filter.evaluateAll([recordOf(NUMBERS)], stop.signal)));
    return { all, count: threads.count };
  });
  stop.abort();
  await Promise.all(runs.flatMap(({ all }) => all));
  assert.deepEqual([...runs.map(({ count }) => count), threads.count], [2, 4, 4, 0]);
});

test('a filter that fills its heap ends only its thread, and one that builds huge strings or bytes fails', async () => {
  for (const start of ['value', 'bytes(value)'])
    assert.deepEqual(await verdictsOf(`[${start}]${'.map(x, x+x+x+x+x+x+x+x)'.repeat(9)}[0].size() > 0`, 'abc'), [
      'the filter builds too much text',
    ]);
  await assert.rejects(verdictsOf('value.size() > 0', `[${'{},'.repeat(1_300_000)}1]`), /too much memory/);
  assert.equal(threads.count, 0);
});
