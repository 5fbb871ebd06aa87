import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { seeds } from '../../../../../../tests/harness/seeds.ts';
import type { CheckName, Problem } from '../../api/health.ts';
import { SEVERITIES } from './findings.ts';
import { type Check, judgeCluster, MAX_RESULT_AGE_MS } from './verdict.ts';

const NAMES: readonly CheckName[] = ['brokers', 'partitions', 'groups'];

const checkOf = (name: CheckName, ...problems: Omit<Problem, 'nextStep'>[]): Check => ({
  name,
  ageMs: 0,
  result: { scope: '', problems: problems.map((problem) => ({ ...problem, nextStep: '' })) },
});

test('a cause counts once, is as severe as its worst effect, and comes before lesser problems', () => {
  const { state, headline, causes } = judgeCluster([
    checkOf('groups', { severity: 'warning', text: 'slow', causes: ['absent'] }, { severity: 'notice', text: 'old' }),
    checkOf('connectors', { severity: 'warning', text: 'waits', ids: ['c'] }),
    checkOf(
      'partitions',
      { severity: 'unknown', text: 'a', causes: ['c'] },
      { severity: 'critical', text: 'b', causes: ['c'] },
    ),
  ]);
  assert.deepEqual([state, headline], ['critical', '2 problems need attention']);
  assert.deepEqual(
    causes.map(({ severity, text, effects }) => [severity, text, ...effects.map((one) => one.text)].join(' ')),
    ['critical waits b a', 'warning slow', 'notice old'],
  );
});

test('a cluster that does not respond is one problem', () => {
  const { headline, causes } = judgeCluster(
    NAMES.map((name) => ({ name, ageMs: 0, failure: { status: 503, message: name } })),
  );
  assert.deepEqual(
    [headline, causes.map(({ text, effects }) => [text, effects.length])],
    ['1 problem needs attention', [['The cluster does not respond.', 1]]],
  );
});

for (const seed of seeds(3))
  test(`the verdict is good only if all results are present, recent and empty, and it loses no problem, seed ${seed}`, () => {
    const random = seededRandom(seed);
    const sometimes = (): boolean => random.int(5) === 0;
    const someIds = () => ['a', 'b', 'c'].filter(() => random.int(3) === 0);
    let count = 0;
    const newProblem = () => ({
      severity: SEVERITIES[random.int(4)]!,
      text: `p${count++}`,
      ids: someIds(),
      causes: someIds(),
    });

    for (let round = 0; round < 500; round++) {
      const checks = NAMES.map((name) => ({
        ...checkOf(name, ...Array.from({ length: random.int(2) * random.int(4) }, newProblem)),
        ...(sometimes() && { result: undefined }),
        ...(sometimes() && { failure: { status: [0, 403, 502, 503][random.int(4)]!, message: 'failed' } }),
        ...(sometimes() && { ageMs: MAX_RESULT_AGE_MS + 1 }),
      }));
      const verdict = judgeCluster(checks);
      const areGood = checks.map(
        ({ result, failure, ageMs }) => !failure && ageMs === 0 && result?.problems.length === 0,
      );
      assert.equal(verdict.state === 'good', areGood.every(Boolean));
      assert.deepEqual(
        verdict.checks.map(({ state }) => state === 'good'),
        areGood,
      );

      const shown = verdict.causes.flatMap((cause) => [cause, ...cause.effects]).map(({ text }) => text);
      for (const { result, failure } of checks)
        for (const { text, severity } of failure ? [] : (result?.problems ?? [])) {
          assert.ok(shown.includes(text));
          if (severity === 'critical' || severity === 'warning') assert.match(verdict.headline, /attention/);
        }
    }
  });
