import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allCoresScenarios } from './all-cores.ts';
import { scenarios, selectScenarios } from './catalogue.ts';
import { failoverArgs } from './failover.ts';
import { derive } from './measure.ts';

test('every scenario has a unique name that is a valid topic name, a description and metrics', () => {
  assert.equal(new Set(scenarios.map(({ name }) => name)).size, scenarios.length);
  for (const { name, metrics, about } of scenarios) {
    assert.match(name, /^[a-z0-9-]{1,60}$/);
    assert.ok(metrics.length > 0 && /\.$/.test(about), name);
  }
});

test('the quick run is a subset of the full run, which is a subset of all scenarios', () => {
  const names = (quick: boolean): string[] => selectScenarios(scenarios, undefined, quick).map(({ name }) => name);
  const [quick, full] = [new Set(names(true)), new Set(names(false))];
  assert.ok(quick.size > 8 && quick.isSubsetOf(full) && full.size > quick.size && scenarios.length > full.size);

  for (const name of [
    'produce-100b',
    'consume-1k',
    'tail-1k',
    'open-loop-20k',
    'closed-loop',
    'many-producers',
    'cold-start',
    'memory',
  ]) {
    assert.ok(quick.has(name), name);
  }

  for (const name of [
    'produce-100k-lz4',
    'produce-1k-acks1',
    'produce-1k-4c',
    'produce-100b-single',
    'partitions-1000',
  ]) {
    assert.ok(full.has(name) && !quick.has(name), name);
  }
});

test('patterns select scenarios, and a pattern without a match is an error', () => {
  const select = (...patterns: string[]): string[] =>
    selectScenarios(scenarios, patterns, true).map(({ name }) => name);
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
    brokerSecondsPerGb: 125,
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
