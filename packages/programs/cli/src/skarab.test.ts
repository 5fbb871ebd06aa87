import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Command } from '@skarab/command-line';
import { runProgram } from '@skarab/command-line/testing';
import { skarab } from './skarab.ts';

const commandOf = (name: string): Command => ({
  name: `skarab ${name}`,
  summary: '',
  usage: '',
  description: [],
  options: {},
  examples: [],
  run: async () => 0,
});

test('suggests the command that has the given word in its name', async () => {
  const program = skarab([commandOf('topics'), commandOf('metadata-quorum')], '1');
  const { code, stderr } = await runProgram(program, ['quorum']);
  assert.equal(code, 2);
  assert.equal(stderr, "skarab: unknown command 'quorum'; did you mean: skarab metadata-quorum?\n");
});
