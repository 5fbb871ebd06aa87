import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import type { Report, Run, ScenarioResult } from '../report/report.ts';
import { DEFAULT_SECONDS, selectScenarios } from '../scenarios/catalogue.ts';
import { resultsPage } from '../systems/repository.ts';
import { renderChart } from './chart.ts';
import { fillResults, scenariosShownIn } from './markdown.ts';
import { renderPartitionsPlot } from './partitions-plot.ts';
import { formatPublished, merge, toPublished } from './published.ts';
import { summaryGroups } from './summary-rows.ts';

const report: Report = {
  startedAt: '2026-01-02T03:04:05.000Z',
  seconds: 1,
  commit: 'abc',
  kafkaVersion: '4.4.0',
  machine: { cpus: 2, cpu: 'Z80', node: 'v26' },
  settings: {},
  systems: ['skarab', 'jvm'],
  scenarios: [],
};

/** Returns a result in which every metric has these values. A string is the error of a failed run. */
function resultOf(name: string, values: Record<'skarab' | 'jvm', readonly (number | string)[]>): ScenarioResult {
  const { about, metrics } = selectScenarios([name])[0]!;
  const runs = Object.entries(values).flatMap(([system, all]) =>
    all.map((value, index): Run => {
      const identity = { scenario: name, system, round: index + 1 };
      if (typeof value === 'string') return { ...identity, measurement: {}, error: value };
      return { ...identity, measurement: Object.fromEntries(metrics.map((metric) => [metric, value])) };
    }),
  );
  return { name, about, metrics, runs, warmupRuns: [], notWarm: [] };
}

const twice = { skarab: [2000, 2000, 2000, 2000], jvm: [1000, 1000, 1000, 1000] };
const published = (name: string, values = twice) => toPublished(report, resultOf(name, values));
const block = (name: string): string => `<!-- results: ${name} -->\nold\n<!-- end results -->`;

test('a round in which one system failed is left out for both, and becomes a caveat', () => {
  const result = resultOf('cold-start', { skarab: [1, 'too slow: 5 ms', 3, 4, 5], jvm: [6, 7, 8, 9, 10] });
  const { metrics, caveats } = toPublished(report, { ...result, notWarm: ['jvm'] });
  assert.deepEqual(metrics.firstAckMs, { skarab: [1, 3, 4, 5], jvm: [6, 8, 9, 10] });
  assert.deepEqual(caveats, [
    'Skarab failed in 1 more of the rounds (too slow).',
    'The warm-up of JVM Kafka ended before its CPU time had settled.',
  ]);
});

test('a scenario with fewer than four complete rounds is rejected', () => {
  const result = resultOf('cold-start', { skarab: [1, 2, 3, 4], jvm: [1, 2, 'gone', 4] });
  assert.throws(() => toPublished(report, result), /completed 3 rounds, but an interval needs 4/);
});

test('a partial run replaces only its scenarios, and the file keeps every value', () => {
  const rerun = { ...published('production'), commit: 'def' };
  const merged = merge([published('production'), published('cold-start')], [rerun]);
  assert.deepEqual(
    merged.map(({ name, commit }) => `${name} ${commit}`),
    ['production def', 'cold-start abc'],
  );
  assert.deepEqual(JSON.parse(formatPublished(merged)), merged);
});

test('the summary shows wins and losses, and leaves undecided rows to their scenario', () => {
  const noisy = { skarab: [1, 4, 1, 4], jvm: [2, 2, 2, 2] };
  const all = [published('produce-1k'), published('cold-start'), published('consume-1k', noisy)];
  const text = fillResults(block('summary'), all, 'chart.svg');
  assert.match(text, /one producer \| 2,000\/s \| 1,000\/s \| 2\.00× \(2\.00 to 2\.00\) \| better \|/);
  assert.match(text, /when idle \| 2,000 MiB \| 1,000 MiB \| 2\.00× .* \| \*\*worse\*\* \|/);
  assert.doesNotMatch(text, /one consumer/);
  assert.match(fillResults(block('consume-1k'), all, ''), / 1\.00× \(0\.28 to 3\.57\) \| undecided \|/);
  assert.equal(fillResults(text, all, 'chart.svg'), text);
});

test('a block without published results keeps its text', () => {
  assert.equal(fillResults(block('production'), [published('cold-start')], ''), block('production'));
});

test('the chart has wins on the right and losses on the left, whichever direction is better', () => {
  const chart = renderChart([published('produce-1k'), published('cold-start')]);
  const xOf = (pattern: RegExp): number => Number(pattern.exec(chart)![1]);
  const equal = xOf(/class="par" d="M(\d+)/);
  assert.ok(xOf(/class="win">.*cx="(\d+)"/) > equal && xOf(/class="loss">.*cx="(\d+)"/) < equal);
});

test('every default scenario has a block in docs/benchmarks.md, and the metrics that the summary needs', () => {
  assert.ok(scenariosShownIn(readFileSync(resultsPage, 'utf8')).isSupersetOf(DEFAULT_SECONDS));
  assert.deepEqual(
    [...DEFAULT_SECONDS.keys()].filter((name) => summaryGroups([published(name)]).length === 0),
    ['idle-partitions-0', 'idle-partitions-1000', 'idle-partitions-4000', 'open-loop-20k'],
  );
});

test('a block selects any scenario for publication, and a misspelled one is rejected', () => {
  assert.deepEqual([...scenariosShownIn(`${block('summary')}\n${block('tls-handshakes')}`)], ['tls-handshakes']);
  assert.throws(() => scenariosShownIn(block('tls-handshake')), /names no scenario/);
});

test('the plot of idle partitions has a point for each published count, and is linked only if it exists', () => {
  const series = block('idle-partitions');
  assert.equal(renderPartitionsPlot([published('cold-start')]), '');
  assert.equal(fillResults(series, [published('cold-start')], ''), series);

  const all = [published('idle-partitions-10000'), published('idle-partitions-0', { ...twice, skarab: twice.jvm })];
  assert.match(fillResults(series, all, ''), /partitions\.svg.*\*0 idle.* 1\.00×.*\*10,000 idle.* 2\.00×/s);
  assert.match(renderPartitionsPlot(all), /"loss">\n.*"M45 155L335 155"[\s\S]*"win">\n.*"M45 155L335 70"/);
});

test('a backfill has a caveat only if its disk was not throttled', () => {
  assert.deepEqual(published('backfill').caveats, []);
  assert.deepEqual(published('backfill', { ...twice, jvm: [0, 0, 0, 0] }).caveats, ['The disk was not throttled.']);
});
