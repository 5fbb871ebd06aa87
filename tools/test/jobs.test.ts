import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exploringJobs, planJobs } from './jobs.ts';

test('long files start first, and short ones of a package share processes if they may', () => {
  const durations = {
    'packages/x/log/src/a.test.ts': 1,
    'packages/x/log/src/b.test.ts': 1,
    'packages/x/log/src/c.test.ts': 1,
    'packages/x/log/test/d.test.ts': 19,
    'packages/x/log/test/e.test.ts': 19,
    'packages/x/log/test/f.test.ts': 19,
    'packages/x/log/test/g.test.ts': 19,
    'packages/x/log/test/j.test.ts': 19,
    'packages/x/raft/src/h.test.ts': 1,
    'packages/x/raft/src/i.test.ts': 30,
  };
  const jobs = planJobs(Object.keys(durations), durations, (file) => !file.endsWith('b.test.ts'));
  assert.deepEqual(
    jobs.map(({ files }) => files.map((file) => file.at(-9)).join('')),
    ['i', 'ac', 'b', 'defg', 'j', 'h'],
  );
});

test('an exploration gives each run a new seed until its time is over', () => {
  let seed = 0;
  const jobs = exploringJobs(
    ['a', 'b'],
    () => ++seed,
    () => seed > 3,
  );
  assert.deepEqual(
    [...jobs],
    [
      { files: ['b'], seed: 2 },
      { files: ['a'], seed: 3 },
      { files: ['b'], seed: 4 },
    ],
  );
});
