import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { RandomData } from './comparison/random-data.ts';
import { EXACT, HEADER, runCase, type Stage } from './comparison/run-case.ts';

const PIECES = [...'{}[]",:\\-.e0 ', '', 'null', '1e999999999', '"x"', '{}', '9'.repeat(30)];
const STRING: Stage = ['storage.StringConverter', {}];

test('damaged input gives a value that can be written again, or a DataError', () => {
  const [random, data] = [seededRandom(6), new RandomData(6)];
  const damaged = (text: string): string => {
    const at = random.int(text.length);
    return text.slice(0, at) + data.pick(PIECES) + text.slice(at + random.int(4));
  };
  // `runCase` throws any other error.
  const results = Array.from({ length: 500 }, (_, index) => [
    runCase({ from: EXACT, to: data.pick([EXACT, HEADER, STRING]), input: damaged(data.record(index % 4 > 0)) }),
    runCase({
      from: HEADER,
      to: data.pick([EXACT, HEADER, STRING]),
      input: damaged('{"a":[1,2.5,1e50],"b":{1:2026-01-31},"c":[21:05:00.042Z]}'),
    }),
  ]).flat();
  assert.ok(results.includes('error') && results.filter((result) => result !== 'error').length > 500);
});
