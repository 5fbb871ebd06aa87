import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderGrid } from './grid.ts';
import { formatValue, metrics } from './metrics.ts';
import type { Run, ScenarioResult } from './report.ts';
import { formatRatio, renderOverview, renderScenario } from './table.ts';

const run = (system: string, round: number, recordsPerSecond: number): Run => ({
  scenario: 'produce',
  system,
  round,
  measurement: { recordsPerSecond },
});

const result: ScenarioResult = {
  name: 'produce',
  about: 'Produces.',
  metrics: ['recordsPerSecond', 'p99Ms'],
  runs: [
    ...[1, 2, 3, 4, 5].map((round) => run('skarab', round, 150 * round)),
    { scenario: 'produce', system: 'jvm', round: 1, measurement: {}, error: 'gone' },
    ...[2, 3, 4, 5].map((round) => run('jvm', round, 100 * round)),
    run('null', 1, 3000),
  ],
  warmupRuns: [],
  notWarm: ['jvm'],
};
const systems = ['skarab', 'jvm', 'null'];

test('values have three digits, and k or M from 10,000 on', () => {
  assert.deepEqual([0, 0.0123, 0.4, 1.234, 42.25, 512.4, 4200, 10_500, 508_123, 2_100_000].map(formatValue), [
    '0',
    '0.012',
    '0.40',
    '1.23',
    '42.3',
    '512',
    '4200',
    '10.5k',
    '508k',
    '2.10M',
  ]);
});

test('a table pads its cells by code points', () => {
  assert.deepEqual(
    renderGrid([
      ['a', 'µs'],
      ['long', '1…2', 'more'],
    ]),
    ['| a    |  µs |      |', '| ---- | --: | ---: |', '| long | 1…2 | more |'],
  );
});

test('a win has a +, and a loss a −', () => {
  assert.equal(formatRatio(metrics.recordsPerSecond, { value: 1.5, interval: [1.2, 1.9] }), '1.50× (1.20…1.90) +');
  assert.equal(formatRatio(metrics.p99Ms, { value: 1.5, interval: [1.2, 1.9] }), '1.50× (1.20…1.90) −');
  assert.equal(formatRatio(metrics.p99Ms, { value: 1.5, interval: [0.9, 2.5] }), '1.50× (0.90…2.50)  ');
  assert.equal(formatRatio(metrics.p99Ms, undefined), '');
});

test('a scenario has spreads, failures, and ratios of the rounds that both systems completed', () => {
  assert.deepEqual(renderScenario(result, systems), [
    '### produce',
    '',
    'Produces.',
    '',
    '|           |        skarab |           jvm | null |   skarab/jvm (95 %) |',
    '| --------- | ------------: | ------------: | ---: | ------------------: |',
    '| records/s | 450 (150…750) | 350 (200…500) | 3000 | 1.50× (1.50…1.50) + |',
    'NOT WARM jvm: the warm-up ended before its CPU time had settled',
    'FAILED jvm 1: gone',
    '',
  ]);
});

test('the overview has the first metric of every scenario', () => {
  const overview = renderOverview({ systems, scenarios: [result] });
  assert.match(overview[4]!, /^\| produce \(FAILED runs\) \| records\/s \| 450 .* 1\.50× /);
});
