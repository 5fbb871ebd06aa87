import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { createRun, FROM_START, OffsetRuns, type Run } from './offset-runs.ts';

function runsOf(...given: Run[]): OffsetRuns {
  const runs = new OffsetRuns(8);
  for (const run of given) runs.add(run);
  return runs;
}

test('joins runs that continue each other, and translates holes to the next record', () => {
  const runs = runsOf(createRun(10, 0, 5), createRun(15, 5, 5), createRun(30, 10, 2));
  assert.equal(runs.length, 2);
  const offsets = [9, 10, 17, 20, 25, 30, 32, 99];
  assert.deepEqual(
    offsets.map((offset) => runs.translate(offset)),
    [undefined, 0, 7, 10, 10, 10, 12, 12],
  );
});

test('keeps the first copy of records that a superseded task has written again', () => {
  const runs = runsOf(createRun(0, 0, 1000), createRun(100, 1000, 100), createRun(1000, 1100, 10));
  assert.deepEqual(
    [150, 500, 1005].map((offset) => runs.translate(offset)),
    [150, 500, 1105],
  );
});

test('forgets all runs when a partition is copied from its start, and those that the copy has lost', () => {
  assert.equal(runsOf(createRun(0, 0, 100), createRun(FROM_START, 100, 0), createRun(0, 100, 5)).translate(3), 103);
  assert.equal(runsOf(createRun(0, 0, 100), createRun(100, 0, 5)).translate(50), undefined);
});

test('translates back to an offset below which everything was read', () => {
  const runs = runsOf(createRun(10, 2, 5), createRun(30, 20, 2));
  assert.deepEqual(
    [1, 2, 5, 7, 15, 21, 99].map((offset) => runs.translateBack(offset)),
    [undefined, 10, 13, 15, 15, 31, 32],
  );
});

test('with too many runs, a group repeats only a small share of its lag', () => {
  const [runs, count] = [new OffsetRuns(1024), 200_000];
  for (let index = 0; index < count; index++) runs.add(createRun(2 * index, index, 1));
  for (let index = 0; index < count; index += 997) {
    const repeated = index - runs.translate(2 * index)!;
    assert.ok(repeated >= 0 && repeated <= (count - index) / 20, `${repeated} at ${index}`);
  }
});

test('never passes an unread record, whatever is repeated, lost or dropped for lack of memory', () => {
  for (let seed = 1; seed <= 100; seed++) {
    const random = seededRandom(seed);
    const source = Array.from({ length: 300 }, (_, offset) => offset).filter(() => random.int(4) > 0);
    /** The source offset at each offset of the copy, or -1 for a marker. */
    const copy: number[] = [];
    const runs = new OffsetRuns(8);

    for (let next = 0; next < source.length; next++) {
      if (random.int(40) === 0) next -= random.int(Math.min(next, 20) + 1);
      if (random.int(10) === 0) copy.push(-1);
      if (random.int(10) > 0) runs.add(createRun(source[next]!, copy.length, 1));
      copy.push(source[next]!);
      assert.ok(runs.length <= 8);
    }

    for (let offset = 0; offset <= 301; offset += 3) {
      const downstreamOffset = runs.translate(offset) ?? 0;
      const ahead = new Set(copy.slice(downstreamOffset));
      assert.ok(
        downstreamOffset <= copy.length && source.every((one) => one < offset || ahead.has(one)),
        `seed ${seed}, offset ${offset}`,
      );
    }
  }
});
