import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { renderCodePaths, stepsOf } from './code-paths.ts';

const marked = (name: string, mark: string): string =>
  `/**\n * Does it.\n * Code path: ${mark}\n */\nexport function ${name}(): void {}\n`;

function render(source: string, codePath = 'produce'): string {
  const root = mkdtempSync(join(tmpdir(), 'code-paths-'));
  try {
    mkdirSync(join(root, 'packages/shared/a/src'), { recursive: true });
    writeFileSync(join(root, 'packages/shared/a/src/a.ts'), source);
    return renderCodePaths(root, `Before.\n<!-- code-path ${codePath} -->\nold\n<!-- end code-path -->\nAfter.`);
  } finally {
    rmSync(root, { recursive: true });
  }
}

test('renders the steps of a code path in the order of their numbers', () => {
  assert.equal(
    render(marked('second', 'produce, step 2 — appends') + marked('first', 'produce, step 1 — decodes')),
    [
      'Before.\n<!-- code-path produce -->',
      '| Step | Where | What |\n|---|---|---|',
      '| 1 | `first` in packages/shared/a/src/a.ts | decodes |',
      '| 2 | `second` in packages/shared/a/src/a.ts | appends |',
      '<!-- end code-path -->\nAfter.',
    ].join('\n'),
  );
});

test('fails on gaps, duplicates, empty code paths and code paths without a place', () => {
  assert.throws(
    () => render(marked('a', 'produce, step 1 — x') + marked('b', 'produce, step 3 — x')),
    /produce: no step 2/,
  );
  assert.throws(
    () => render(marked('a', 'produce, step 1 — x') + marked('b', 'produce, step 1 — x')),
    /produce: 2 steps 1/,
  );
  assert.throws(() => render(''), /produce: no steps/);
  assert.throws(() => render(marked('a', 'fetch, step 1 — x') + marked('b', 'produce, step 1 — x')), /fetch: no place/);
});

test('fails on a mark without a number or a declaration', () => {
  assert.throws(
    () => stepsOf('a.ts', marked('a', 'produce — x')),
    /a\.ts:3: expected "Code path: name, step number — text"/,
  );
  assert.throws(() => stepsOf('a.ts', '/** Code path: produce, step 1 — x */\n\n'), /a\.ts:1: expected/);
});

test('finds the names of functions, methods, classes and constants', () => {
  const names = [
    'async #flush(): void {',
    'export const handler = () => {};',
    'class Log {',
    'static *read<T>(x: T) {',
  ].map((line) => stepsOf('a.ts', `/** Code path: a, step 1 — x */\n${line}`)[0]!.name);
  assert.deepEqual(names, ['#flush', 'handler', 'Log', 'read']);
});

test('joins the lines of a wrapped mark, up to the end of its paragraph', () => {
  for (const after of ['', '\n *\n * @throws StateError'])
    assert.equal(stepsOf('a.ts', marked('a', `produce, step 1 — one\n * two${after}`))[0]!.text, 'one two');
});
