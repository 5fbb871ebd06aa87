import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseOptions } from './options.ts';

const at = new Date('2026-01-02T03:04:05.678Z');

test('the default run is limited to 40 minutes, and other runs only by --minutes', () => {
  const options = parseOptions([], at);
  assert.deepEqual([options.systems, options.scenarios], [['skarab', 'jvm'], undefined]);
  assert.ok(options.limitSeconds < 2400);
  assert.equal(parseOptions(['--all', '--minutes', '2'], at).limitSeconds, 120);
  assert.match(options.jsonFile, /bench-results[/\\]2026-01-02T03-04-05-678Z\.json$/);
  for (const args of [['--all'], ['--scenario', 'production'], ['--rounds', '20']])
    assert.equal(parseOptions(args, at).limitSeconds, Number.POSITIVE_INFINITY);
});

test('the benchmarks of other parts have three rounds of five seconds', () => {
  const { rounds, lifecycleRounds, seconds } = parseOptions(['--tiered'], at).runSize;
  assert.deepEqual([rounds, lifecycleRounds, seconds], [3, 3, 5]);
});

test('options override the defaults', () => {
  const options = parseOptions(
    ['--quick', '--systems', 'null,jvm', '--scenario', 'a,b*', '--rounds', '5', '--seconds', '0.2', '--json', 'x.json'],
    at,
  );
  assert.deepEqual([options.systems, options.scenarios, options.jsonFile], [['null', 'jvm'], ['a', 'b*'], 'x.json']);
  assert.deepEqual([options.runSize.rounds, options.runSize.seconds], [5, 0.2]);
});

test('throws an error that names the wrong option', () => {
  assert.throws(
    () => parseOptions(['--systems', 'kafka'], at),
    /unknown system 'kafka'; choose from skarab, skarab-threads, skarab-4-nodes, jvm/,
  );
  assert.throws(() => parseOptions(['--rounds', '0'], at), /--rounds must be greater than 0, not '0'/);
  assert.throws(() => parseOptions(['--rounds', '1.5'], at), /--rounds must be an integer, not '1.5'/);
  assert.throws(() => parseOptions(['--seconds', 'x'], at), /--seconds must be greater than 0, not 'x'/);
  assert.throws(() => parseOptions(['--speed'], at), /Unknown option '--speed'/);
});
