import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseOptions } from './options.ts';

test('by default, tests one fault at every call, with a seed from the clock', () => {
  const { parallel, ...options } = parseOptions([], 5_000_123);
  assert.ok((parallel ?? 0) >= 1);
  assert.deepEqual(options, {
    intervals: ['default', 'short', 'single'],
    faults: 'any',
    isDistinct: false,
    from: 1,
    every: 1,
    seed: 123,
    help: false,
  });
  assert.deepEqual(parseOptions(['--fault', 'EIO,torn'], 0).faults, ['EIO', 'torn']);
  assert.equal(parseOptions(['--minutes', '2'], 0).maxMs, 120_000);
});

test('--only selects the single call of a failure', () => {
  const { only } = parseOptions(['--intervals', 'short', '--only', '12', '--fault', 'torn'], 0);
  assert.deepEqual(only, { intervals: 'short', fault: { kind: 'torn', number: 12 } });
  for (const args of [
    ['--fault', 'torn'],
    ['--intervals', 'short'],
    ['--intervals', 'short', '--fault', 'torn,EIO'],
  ])
    assert.throws(() => parseOptions(['--only', '12', ...args], 0), /--only requires one --intervals and one --fault/);
});

test('describes invalid options', () => {
  assert.throws(() => parseOptions(['--every', '0'], 0), /--every must be an integer of at least 1, not '0'/);
  assert.throws(() => parseOptions(['--fault', 'fire'], 0), /--fault must be a list of before, after, .*, not 'fire'/);
  assert.throws(() => parseOptions(['--intervals', 'long'], 0), /a list of default, short/);
});
