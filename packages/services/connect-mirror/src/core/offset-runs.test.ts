import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { createRun, FROM_START, OffsetRuns, OffsetTranslator, type Run } from './offset-runs.ts';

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

test('translates exactly again after the remote topic was recreated with more records', () => {
  const translator = new OffsetTranslator(8);
  translator.runs.add(createRun(1000, 0, 500));
  translator.runs.add(createRun(FROM_START, 0, 0));
  translator.runs.add(createRun(0, 0, 1500));
  assert.equal(translator.translate(1200), 1200);
});

test('forgets all runs when a partition is copied from its start, and those that the copy has lost', () => {
  assert.equal(runsOf(createRun(0, 0, 100), createRun(FROM_START, 100, 0), createRun(0, 100, 5)).translate(3), 103);
  assert.equal(runsOf(createRun(0, 0, 100), createRun(100, 0, 5)).translate(50), undefined);
});

test('falls back to syncs before and after the runs, and when they show that the remote topic was recreated', () => {
  const translator = new OffsetTranslator(8);
  translator.runs.add(createRun(100, 1000, 100));
  for (const [upstreamOffset, downstreamOffset] of [
    [0, 900],
    [199, 1099],
    [300, 1200],
  ] as const)
    translator.syncs.addSync(upstreamOffset, downstreamOffset);
  assert.deepEqual(
    [0, 50, 150, 250, 300, 400].map((offset) => translator.translate(offset)),
    [900, 901, 1050, 1100, 1200, 1201],
  );
  translator.syncs.addSync(400, 0);
  assert.equal(translator.translate(150), undefined);
});

test('never passes an unread record, whatever is repeated, lost or dropped for lack of memory', () => {
  for (let seed = 1; seed <= 100; seed++) {
    const random = seededRandom(seed);
    const source = Array.from({ length: 300 }, (_, offset) => offset).filter(() => random.int(4) > 0);
    /** The source offset at each offset of the copy, or -1 for a marker. */
    const copy: number[] = [];
    const translator = new OffsetTranslator(8);

    for (let next = 0; next < source.length; next++) {
      if (random.int(40) === 0) next -= random.int(Math.min(next, 20) + 1);
      if (random.int(10) === 0) copy.push(-1);
      if (random.int(10) > 0) translator.runs.add(createRun(source[next]!, copy.length, 1));
      if (random.int(20) === 0) translator.syncs.addSync(source[next]!, copy.length);
      copy.push(source[next]!);
      assert.ok(translator.runs.length <= 8);
    }

    for (let offset = 0; offset <= 301; offset += 3) {
      const downstreamOffset = translator.translate(offset) ?? 0;
      const ahead = new Set(copy.slice(downstreamOffset));
      assert.ok(
        downstreamOffset <= copy.length && source.every((one) => one < offset || ahead.has(one)),
        `seed ${seed}, offset ${offset}`,
      );
    }
  }
});
