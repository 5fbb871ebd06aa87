import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { LogFile } from './log-file.ts';

function pathIn(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'log-file-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return join(directory, 'logs', 'server.log');
}

test('full files are renamed, and the sixth is deleted', (t) => {
  const path = pathIn(t);
  new LogFile(path, 6).write('0123\n');
  const file = new LogFile(path, 6);
  for (let line = 1; line <= 14; line++) file.write(`${line}\n`.padStart(5, ' '));
  const read = (suffix: string): string =>
    readFileSync(path + suffix, 'utf8')
      .replace(/\s+/g, ' ')
      .trim();
  assert.deepEqual(['', '.1', '.2', '.5'].map(read), ['14', '12 13', '10 11', '4 5']);
  assert.equal(existsSync(`${path}.6`), false);
});

test('reopen continues in a new file after the old one was moved', (t) => {
  const path = pathIn(t);
  const file = new LogFile(path);
  file.write('one\n');
  renameSync(path, `${path}-old`);
  file.write('two\n');
  file.reopen();
  file.write('three\n');
  assert.deepEqual([readFileSync(`${path}-old`, 'utf8'), readFileSync(path, 'utf8')], ['one\ntwo\n', 'three\n']);
});
