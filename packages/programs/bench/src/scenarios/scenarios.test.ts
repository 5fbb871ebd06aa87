import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseOptions } from '../options.ts';
import { allCoresScenarios } from './all-cores.ts';
import { DEFAULT_SECONDS, scenarios, selectScenarios } from './catalogue.ts';
import { failoverArgs } from './failover.ts';
import { findBacklog } from './fixed-rate.ts';
import { derive } from './measure.ts';

test('every scenario has a unique name that is a valid topic name, a description and metrics', () => {
  assert.equal(new Set(scenarios.map(({ name }) => name)).size, scenarios.length);
  for (const { name, metrics, about } of scenarios) {
    assert.match(name, /^[a-z0-9-]{1,60}$/);
    assert.ok(metrics.length > 0 && /\.$/.test(about), name);
  }
});

test('the default run is a part of the full run, and its schedule fits the time limit', () => {
  const [usual, all] = [selectScenarios('default'), selectScenarios('all')];
  assert.deepEqual(
    usual.map(({ name }) => name),
    [...DEFAULT_SECONDS.keys()],
  );
  assert.ok(new Set(usual).isSubsetOf(new Set(all)) && all.length < scenarios.length);
  assert.ok([...DEFAULT_SECONDS.values()].reduce((a, b) => a + b) <= parseOptions([], new Date(0)).limitSeconds);
});

test('a fixed rate is not sustained if a backlog builds up, or if that is unknown', () => {
  assert.equal(findBacklog({ p50Ms: 20, ackP50Ms: 15, lagMs: 210 }), undefined);
  assert.equal(findBacklog({ ackP50Ms: 15, lagMs: 3 }), undefined);
  for (const run of [
    { p50Ms: 150, ackP50Ms: 15, lagMs: 300 },
    { ackP50Ms: 15, lagMs: 800 },
    { p50Ms: 1 },
    { lagMs: 1 },
  ])
    assert.match(findBacklog(run)!, /^the rate was not sustained/);
});

test('patterns select scenarios, and a pattern without a match is an error', () => {
  const select = (...patterns: string[]): string[] => selectScenarios(patterns).map(({ name }) => name);
  assert.deepEqual(select('cold-start', 'produce-1k'), ['produce-1k', 'cold-start']);
  assert.equal(select('produce-*').length, 72);
  assert.equal(select('raw-*').length, 30);
  assert.deepEqual(select('sasl-*-*k'), ['sasl-produce-1k', 'sasl-consume-1k', 'sasl-open-loop-2k']);
  assert.throws(() => select('produce'), /no scenario matches 'produce'; see --list/);
});

test('the nodes, clients and partitions of all-cores-* grow with the machine', () => {
  const [produce] = allCoresScenarios(16);
  assert.match(produce!.about, /^Skarab runs 8 nodes.* 16 producers .* 96 partitions/);
});

test('derives rates and CPU costs', () => {
  const counted = { seconds: 2, records: 1000, bytes: 4_000_000, brokerCpuSeconds: 0.5, clientCpuSeconds: 1 };
  assert.deepEqual(derive(counted), {
    ...counted,
    recordsPerSecond: 500,
    mbPerSecond: 2,
    brokerUsPerRecord: 500,
    brokerMsPerMb: 125,
    brokerCores: 0.25,
    clientCores: 0.5,
  });
  assert.deepEqual(derive({ seconds: 2, requests: 10, brokerCpuSeconds: Number.NaN }), {
    seconds: 2,
    requests: 10,
    requestsPerSecond: 5,
  });
});

test('the failover program receives the heap size of a JVM and all properties', () => {
  assert.deepEqual(failoverArgs('skarab', '/w', {}).slice(1), ['--work', '/w']);
  assert.deepEqual(failoverArgs('jvm-256m', '/w', { a: '1', b: '2' }).slice(1), [
    '--work',
    '/w',
    '--jvm-heap',
    '256m',
    '--property',
    'a=1',
    '--property',
    'b=2',
  ]);
});
