import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

test('the program checks a git working tree and exits with code 1 if there are errors', (t) => {
  const root = mkdtempSync(join(tmpdir(), 'layers-'));
  t.after(() => rmSync(root, { recursive: true }));
  execFileSync('git', ['init', '-q', root]);
  mkdirSync(join(root, 'packages/shared/base/src'), { recursive: true });
  writeFileSync(join(root, 'package.json'), '{}');
  writeFileSync(
    join(root, 'packages/shared/base/package.json'),
    '{"name":"@skarab/base","description":"x","license":"x","exports":"./a.ts"}',
  );

  const program = join(dirname(fileURLToPath(import.meta.url)), 'layers.ts');
  const check = () => spawnSync(process.execPath, [program, root], { encoding: 'utf8' });
  const bad = check();
  assert.equal(bad.stdout, 'error: packages/shared/base: has no README.md\nlayers: 2 files, 1 packages, 1 errors\n');
  assert.equal(bad.status, 1);

  writeFileSync(join(root, 'packages/shared/base/README.md'), '# base');
  const good = check();
  assert.equal(good.stdout, 'layers: 3 files, 1 packages, 0 errors\n');
  assert.equal(good.status, 0);
});
