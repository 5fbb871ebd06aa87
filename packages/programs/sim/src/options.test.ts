import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseOptions, usage } from './options.ts';
import { scenarios } from './scenarios/index.ts';

test('by default, runs every scenario once', () => {
  const usual = parseOptions([]);
  assert.deepEqual(
    [usual.scenarios, usual.firstSeed, usual.seeds, usual.seconds, usual.printsRuns, usual.printsNodeLogs],
    [scenarios, 1, 1, Number.POSITIVE_INFINITY, true, false],
  );
  const chosen = parseOptions(['--scenario', 'steady', '--seed', '7', '--seeds', '9', '--seconds', '60', '--quiet']);
  assert.deepEqual(
    [chosen.scenarios.map(({ name }) => name), chosen.firstSeed, chosen.seeds, chosen.seconds, chosen.printsRuns],
    [['steady'], 7, 9, 60, false],
  );
});

test('describes invalid options in one sentence', () => {
  assert.throws(() => parseOptions(['--scenario', 'sunshine']), /unknown scenario sunshine; expected one of steady, /);
  assert.throws(() => parseOptions(['--seeds', 'many']), /--seeds must be an integer of at least 1, not 'many'/);
  assert.throws(() => parseOptions(['--seed', '1.5']), /--seed must be an integer of at least 0, not '1.5'/);
  assert.throws(() => parseOptions(['--seed', '1', '--speed']), /Unknown option '--speed'/);
});

test('the help text lists every scenario', () => {
  for (const { name } of scenarios) assert.match(usage, new RegExp(`^ +${name}$`, 'm'));
});
