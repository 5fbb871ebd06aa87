import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkGlossary } from './glossary.ts';
import { checkWrapping } from './wrapping.ts';

const workspaceWith = (path: string, text: string) => ({
  root: '/none',
  manifest: {},
  packages: [],
  files: [{ path, text }],
});
const findings = (path: string, text: string): string =>
  checkGlossary(workspaceWith(path, text))
    .map(({ where, what }) => `${where}: ${what}`)
    .join('\n');

test('finds a private term in prose, in identifiers and in file names, and names the standard one', () => {
  assert.equal(
    findings('a.md', 'One line.\nIt needs less processor time.'),
    'a.md:2: write CPU time instead of "processor time"',
  );
  assert.match(findings('a.ts', 'const userRights = 1;'), /permissions/);
  assert.match(findings('a.ts', 'const AGAIN_MS = 1;'), /requeueAfterMs/);
  assert.match(findings('job-surroundings.ts', ''), /context/);
  assert.match(findings('a.ts', 'interface WorkerParts {}'), /Dependencies/);
  assert.match(findings('a.ts', '/** Reads it. Errors: StateError. */'), /@throws/);
});

test('accepts standard terms, and words that only contain a private one', () => {
  assert.equal(findings('a.md', 'It configures a certificate\nauthority, as we recommend for sulfate.'), '');
});

test('reports a comment that is too long, but not a long line of code', () => {
  const long = 'word '.repeat(30).trim();
  assert.equal(checkWrapping(workspaceWith('a.ts', `// ${long}\n`)).length, 1);
  assert.equal(checkWrapping(workspaceWith('a.ts', `const a = '${long}';\n`)).length, 0);
});
