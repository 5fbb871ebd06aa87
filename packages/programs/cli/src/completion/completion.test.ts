// Needs bash.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import type { Command } from '@skarab/command-line';
import { runProgram } from '@skarab/command-line/testing';
import { completionCommand } from '../commands/completion-command.ts';
import { skarab } from '../skarab.ts';

const topics: Command = {
  name: 'skarab topics',
  summary: "list a cluster's topics",
  usage: '',
  description: [],
  options: { list: { help: 'List [all] topics: quickly.' }, config: { value: 'FILE', help: 'A file.' } },
  commands: [{ name: 'show', summary: 'show one', options: { json: { short: 'j', help: 'As JSON.' } } }],
  examples: [],
  run: async () => 0,
};

const script = async (shell: string): Promise<string> =>
  (await runProgram(skarab([completionCommand(async () => [topics])], '1'), ['completion', shell])).stdout;

test('bash completes commands, subcommands, options and files', async () => {
  const complete = `
    try() { COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _skarab; echo "\${COMPREPLY[*]}"; }
    try skarab to; try skarab topics s; try skarab topics --; try skarab topics show --; try kafka-topics.sh --l
    try skarab topics --config /et`;
  const { stdout, stderr } = spawnSync('bash', { input: `${await script('bash')}\n${complete}`, encoding: 'utf8' });
  assert.equal(stderr, '');
  assert.deepEqual(stdout.split('\n'), ['topics', 'show', '--list --config', '--json', '--list', '/etc', '']);
});

test('quotes help texts for zsh and fish', async () => {
  assert.ok((await script('zsh')).includes("'*--list[List \\[all\\] topics\\: quickly.]'"));
  assert.ok((await script('zsh')).includes("'topics:list a cluster'\\''s topics'"));
  assert.ok((await script('fish')).includes("-a topics -d 'list a cluster\\'s topics'"));
});

test('rejects unknown shells', async () => {
  const { code, stderr } = await runProgram(skarab([completionCommand(async () => [topics])], '1'), [
    'completion',
    'csh',
  ]);
  assert.equal(code, 2);
  assert.match(stderr, /expected a shell: bash, zsh, fish/);
});
