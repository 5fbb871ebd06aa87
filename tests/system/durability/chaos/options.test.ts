import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseOptions } from './options.ts';

test('by default, tests three nodes for a minute with a seed from the clock', () => {
  assert.deepEqual(parseOptions([], 5_000_123), {
    nodes: 3,
    clients: ['raw', 'java', 'franz-go'],
    partitions: 4,
    production: false,
    durationMs: 60_000,
    seed: 123,
    maxPauseMs: 3000,
    rolling: true,
    jvm: false,
    json: false,
    help: false,
  });
  const { durationMs, rolling, seed } = parseOptions(['--minutes', '0.5', '--no-rolling', '--seed', '7'], 0);
  assert.deepEqual([durationMs, rolling, seed], [30_000, false, 7]);
  assert.deepEqual(parseOptions(['--clients', 'franz-go,raw,franz-go'], 0).clients, ['franz-go', 'raw']);
});

test('describes invalid options', () => {
  assert.throws(() => parseOptions(['--nodes', 'many'], 0), /--nodes must be an integer of at least 1, not 'many'/);
  assert.throws(() => parseOptions(['--seed', '-1'], 0), /--seed/);
  assert.throws(() => parseOptions(['--minutes', '0'], 0), /--minutes must be a positive number/);
  assert.throws(() => parseOptions(['--clients', 'raw,sarama'], 0), /a list of raw, java, franz-go, not 'sarama'/);
  assert.throws(() => parseOptions(['--clients', ''], 0), /--clients/);
  assert.throws(() => parseOptions(['--what'], 0), /--what/);
});
