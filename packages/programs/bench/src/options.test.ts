import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseOptions } from './options.ts';

const at = new Date('2026-01-02T03:04:05.678Z');

test('the default is all systems, and two systems with --quick', () => {
  const full = parseOptions([], at);
  assert.deepEqual(full.systems, ['skarab', 'jvm', 'jvm-256m', 'null']);
  assert.deepEqual([full.isQuick, full.runSize.freshServers, full.scenarios], [false, true, undefined]);
  assert.match(full.jsonFile, /bench-results[/\\]2026-01-02T03-04-05-678Z\.json$/);
  const quick = parseOptions(['--quick'], at);
  assert.deepEqual([quick.systems, quick.runSize.freshServers], [['skarab', 'jvm'], false]);
});

test('options override the defaults of both', () => {
  const options = parseOptions(
    ['--quick', '--systems', 'null,jvm', '--scenario', 'a,b*', '--rounds', '5', '--seconds', '0.2', '--json', 'x.json'],
    at,
  );
  assert.deepEqual([options.systems, options.scenarios, options.jsonFile], [['null', 'jvm'], ['a', 'b*'], 'x.json']);
  assert.deepEqual([options.runSize.rounds, options.runSize.seconds, options.runSize.warmupSeconds], [5, 0.2, 0.2]);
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
