/**
 * A short run of `npm run crash-points` with randomly chosen calls. The environment variable SEED is optional.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SEED } from '../../../harness/seeds.ts';
import { describeFailure, sweep } from './sweep.ts';

const RUNS = 24;

test('a node recovers from crashes, errors and short writes at any file-system call', async (t) => {
  t.diagnostic(`SEED=${SEED}`);
  const { tallies, failures } = await sweep({
    intervals: ['short', 'single'],
    faults: 'any',
    isDistinct: true,
    from: 1,
    every: 1,
    seed: SEED,
    maxRuns: RUNS,
    // The runs wait most of the time.
    parallel: 4,
    say: (line) => t.diagnostic(line),
  });
  assert.deepEqual(failures.map(describeFailure), []);
  const reached = [...tallies.values()].reduce((sum, { runs, notReached }) => sum + runs - notReached, 0);
  t.diagnostic(`${reached} faults`);
  assert.ok(reached > 0, 'too few faults');
});
