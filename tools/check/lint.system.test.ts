/** Checks that biome.json enables the rules on which the architecture relies. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

const root = join(import.meta.dirname, '../..');

/** Lints the files as the sources of a package, and returns the names of those that break a rule. */
function filesBreaking(rule: string, files: Record<string, string>): string[] {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'lint-'));
  const sources = join(directory.path, 'packages/server/log/src');
  mkdirSync(sources, { recursive: true });
  for (const name of ['biome.json', '.gitignore']) copyFileSync(join(root, name), join(directory.path, name));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(sources, name), text);

  const args = [join(root, 'node_modules/@biomejs/biome/bin/biome'), 'lint', '--reporter=github'];
  const { stdout } = spawnSync(process.execPath, args, { cwd: directory.path, encoding: 'utf8' });
  const findings = stdout.split('\n').filter((line) => line.includes(rule));
  return Object.keys(files).filter((name) => findings.some((line) => line.includes(`${name},`)));
}

test('a cycle of imports is an error, also through types, imports on demand and components', () => {
  const files = {
    'a.ts': "import './b.ts';",
    'b.ts': "export const b = () => import('./c.ts');",
    'c.ts': "import type { D } from './d.tsx';",
    'd.tsx': "export * from './b.ts';",
  };
  assert.deepEqual(filesBreaking('noImportCycles', files), ['b.ts', 'c.ts', 'd.tsx']);
});

test('long files and functions are errors, except the functions of tests', () => {
  const long = `export function f(): void {\n${'  a();\n'.repeat(100)}}\n`;
  const files = { 'a.ts': long, 'a.test.ts': long, 'b.ts': 'a();\n'.repeat(1000) };
  assert.deepEqual(filesBreaking('noExcessiveLines', files), ['a.ts', 'b.ts']);
});
