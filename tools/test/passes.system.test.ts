import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Passes } from './passes.ts';
import type { Counts } from './result-reporter.ts';

const resultOf = (file: string, { skipped = 0, hasFailed = false } = {}) => ({
  job: { files: [file] },
  counts: { skipped } as Counts,
  failures: hasFailed ? [{ names: [], error: '' }] : [],
});

test('a later run knows the files that have passed completely, but only on the same unchanged commit', () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'passes-'));
  const root = directory.path;
  const git = (args: string) =>
    execFileSync('git', `-c user.name=a -c user.email=a@example.com ${args}`.split(' '), { cwd: root });
  const passed = (isTimed = false) => [...new Passes(root, isTimed).read()];
  writeFileSync(join(root, '.gitignore'), '.cache');
  for (const args of ['init -q', 'add .', 'commit --no-gpg-sign -m first']) git(args);

  const passes = new Passes(root, false);
  passes.record(resultOf('good'));
  passes.record(resultOf('skipped', { skipped: 1 }));
  passes.record(resultOf('flaky'));
  passes.record(resultOf('flaky', { hasFailed: true }));
  assert.deepEqual([passed(), passed(true)], [['good'], []]);

  writeFileSync(join(root, 'new.ts'), '');
  passes.record(resultOf('after an edit'));
  assert.match(passes.summary(4), /^1 of 4 files have passed on commit/);
  assert.deepEqual(passed(), []);
  for (const args of ['add .', 'commit --no-gpg-sign -m second']) git(args);
  assert.deepEqual(passed(), []);
});
