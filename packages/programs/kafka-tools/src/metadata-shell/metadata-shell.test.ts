import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MetadataShell } from './metadata-shell.ts';
import type { MetadataNode } from './metadata-tree.ts';
import { SHELL_COMMANDS } from './shell-commands.ts';

const directory =
  (nodes: Record<string, MetadataNode>): MetadataNode =>
  () =>
    new Map(Object.entries(nodes));

function newShell(columns?: number) {
  const written: string[] = [];
  const output = { write: (text: string) => written.push(text), ...(columns && { columns }) };
  const users = directory({ alice: '1', 'bob c': '2', carol: '3' });
  const shell = new MetadataShell(directory({ users, version: '4' }), SHELL_COMMANDS, output);
  const outputOf = (line: string): string => {
    shell.runLine(line);
    return written.splice(0).join('');
  };
  return { shell, outputOf };
}

test('runs commands in a working directory until exit', () => {
  const { shell, outputOf } = newShell();
  assert.equal(outputOf('cd users') + outputOf('pwd'), '/users\n');
  assert.equal(outputOf(`cat "bob c" 'alice' bob\\ c ../version`), '2\n1\n2\n4\n');
  assert.equal(
    outputOf('cd alice') + outputOf('cd nope'),
    'cd: alice: not a directory.\ncd: nope: no such directory.\n',
  );
  assert.equal(outputOf('history 2'), '    4  cd nope\n    5  history 2\n');
  assert.equal(outputOf('  ') + outputOf('exit'), '');
  assert.ok(shell.isEnded);
});

test('lists in as many columns as fit', () => {
  assert.equal(newShell(20).outputOf('ls users'), 'alice  carol\nbob c  \n');
  assert.equal(newShell(30).outputOf('ls users'), 'alice  bob c  carol\n');
  assert.equal(newShell(8).outputOf('ls users'), 'alice\nbob c\ncarol\n');
});

test('completes commands and paths', () => {
  const { shell } = newShell();
  assert.deepEqual(shell.complete('c'), [['cat ', 'cd '], 'c']);
  assert.deepEqual(shell.complete('man p'), [['pwd '], 'p']);
  assert.deepEqual(shell.complete('ls '), [['users/', 'version '], '']);
  assert.deepEqual(shell.complete('cat /users/a'), [['/users/alice '], '/users/a']);
  assert.deepEqual(shell.complete('pwd u'), [[], 'u']);
});
