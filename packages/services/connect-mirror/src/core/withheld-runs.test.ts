import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { createRun, type Run } from './offset-runs.ts';
import { WithheldRuns } from './withheld-runs.ts';

test('passes runs on at once, and after records of other producers once it has appended as many', () => {
  const withheld = new WithheldRuns(8);
  assert.deepEqual(withheld.add(createRun(0, 0, 5)), [createRun(0, 0, 5)]);
  assert.deepEqual(withheld.add(createRun(5, 15, 9)), []);
  assert.deepEqual(withheld.add(createRun(14, 24, 1)), [createRun(5, 15, 9), createRun(14, 24, 1)]);
});

test('releases runs at the end that the source had, although a producer in the target is faster', () => {
  const withheld = new WithheldRuns(8);
  withheld.add(createRun(0, 100, 5));
  withheld.seal();
  assert.deepEqual(withheld.release(7, 5), []);
  withheld.add(createRun(5, 200, 5));
  withheld.seal();
  assert.deepEqual(withheld.release(20, 10), [createRun(0, 100, 5)]);
});

test('drops the runs of a remote topic that was recreated', () => {
  const withheld = new WithheldRuns(8);
  withheld.add(createRun(0, 100, 5));
  assert.deepEqual(withheld.add(createRun(5, 0, 1)), [createRun(5, 0, 1)]);
});

test('releases no run that passes a record, however tasks overlap and crash', () => {
  for (let seed = 1; seed <= 200; seed++) {
    const random = seededRandom(seed);
    const copy: number[] = [];
    const released: Run[] = [];
    let [stored, end] = [{ next: 0, baseOffset: 0 }, 0];

    const start = () => ({
      next: stored.next,
      withheld: Object.assign(new WithheldRuns(8), { baseOffset: stored.baseOffset }),
    });
    const tasks = [start(), start()];

    for (let step = 0; step < 200; step++) {
      const [index, action] = [random.int(5) === 0 ? 1 : 0, random.int(10)];
      const task = tasks[index]!;
      end += random.int(2);

      if (action === 0) tasks[index] = start();
      else if (action === 1) stored = { next: task.next, baseOffset: task.withheld.baseOffset };
      else if (action === 2) {
        task.withheld.seal();
        released.push(...task.withheld.release(end, task.next));
      } else if (task.next < end) {
        released.push(...task.withheld.add(createRun(task.next, copy.length, 1)));
        copy.push(task.next++);
      }

      if (step % 10 > 0) continue;
      for (const { upstreamOffset, downstreamOffset } of released.splice(0))
        assert.ok(
          copy.every((one) => one < upstreamOffset || copy.includes(one, downstreamOffset)),
          `seed ${seed}, offset ${upstreamOffset}`,
        );
    }
  }
});
