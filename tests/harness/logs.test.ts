import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { keepOutput } from './logs.ts';

test('throws when a program logs an uncaught error', () => {
  const stdout = new PassThrough();
  keepOutput('node-1', { pid: 1, stdout } as unknown as ChildProcess);
  stdout.emit('data', Buffer.from('ERROR log directory failed\n'));
  assert.throws(() => stdout.emit('data', Buffer.from('ERROR Uncaught error; the process exits.\n')), /node-1 has/);
});
