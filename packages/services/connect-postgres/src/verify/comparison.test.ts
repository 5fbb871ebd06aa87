import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import { type Comparison, compare, type Key } from './comparison.ts';

/** Compares a table of `length` rows with a replica. The functions give the value of a row at each reading. */
async function compared(
  length: number,
  original: () => string,
  replica: () => string | undefined,
): Promise<Comparison> {
  const clock = new ManualClock(0);
  const rowOf = (key: Key) => ({ key, tuple: [original()] });
  let result: Comparison | undefined;
  void compare(
    {
      async *scan() {
        for (let at = 0; at < length; at += 100)
          yield Array.from({ length: Math.min(100, length - at) }, (_, i) => rowOf([String(at + i)]));
      },
      read: async (keys) => keys.map(rowOf),
    },
    {
      columns: ['v'],
      digest: (tuple) => tuple as string[],
      read: async (keys) => keys.map(() => replica()).map((value) => (value === undefined ? undefined : [value])),
      async *keys() {},
    },
    { waitMs: 100, clock, signal: new AbortController().signal, onProgress() {} },
  ).then((comparison) => {
    result = comparison;
  });
  while (result === undefined) await clock.advance(20);
  return result;
}

test('a row that always changes is equal if the replica follows it, and undecided if it does not', async () => {
  let version = 0;
  const next = (): string => String(++version);
  assert.deepEqual((await compared(1, next, () => String(version - 2))).differences, []);
  assert.deepEqual((await compared(1, next, () => 'stuck')).differences, [
    { key: ['0'], kind: 'changing', columns: [] },
  ]);
});

test('a comparison with very many differences stops early, and says so', async () => {
  const { rows, isComplete, differences } = await compared(
    1_000_000,
    () => 'a',
    () => undefined,
  );
  assert.deepEqual([rows, isComplete, differences.length, differences[0]!.kind], [2000, false, 2000, 'missing']);
});
