import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { renderWalks, stepsOf } from './walks.ts';

const marked = (name: string, mark: string): string =>
  `/**\n * Does it.\n * Walk: ${mark}\n */\nexport function ${name}(): void {}\n`;

function render(source: string, walk = 'produce'): string {
  const root = mkdtempSync(join(tmpdir(), 'walks-'));
  try {
    mkdirSync(join(root, 'packages/shared/a/src'), { recursive: true });
    writeFileSync(join(root, 'packages/shared/a/src/a.ts'), source);
    return renderWalks(root, `Before.\n<!-- walk ${walk} -->\nold\n<!-- end walk -->\nAfter.`);
  } finally {
    rmSync(root, { recursive: true });
  }
}

test('renders the steps of a walk in the order of their numbers', () => {
  assert.equal(
    render(marked('second', 'produce 2 — appends') + marked('first', 'produce 1 — decodes')),
    [
      'Before.\n<!-- walk produce -->',
      '| Step | Where | What |\n|---|---|---|',
      '| 1 | `first` in packages/shared/a/src/a.ts | decodes |',
      '| 2 | `second` in packages/shared/a/src/a.ts | appends |',
      '<!-- end walk -->\nAfter.',
    ].join('\n'),
  );
});

test('fails on gaps, duplicates, empty walks and walks without a place', () => {
  assert.throws(() => render(marked('a', 'produce 1 — x') + marked('b', 'produce 3 — x')), /produce: no step 2/);
  assert.throws(() => render(marked('a', 'produce 1 — x') + marked('b', 'produce 1 — x')), /produce: 2 steps 1/);
  assert.throws(() => render(''), /produce: no steps/);
  assert.throws(() => render(marked('a', 'fetch 1 — x') + marked('b', 'produce 1 — x')), /fetch: no place/);
});

test('fails on a mark without a number or a declaration', () => {
  assert.throws(() => stepsOf('a.ts', marked('a', 'produce — x')), /a\.ts:3: expected "Walk: name number — text"/);
  assert.throws(() => stepsOf('a.ts', '/** Walk: produce 1 — x */\n\n'), /a\.ts:1: expected/);
});

test('finds the names of functions, methods, classes and constants', () => {
  const names = [
    'async #flush(): void {',
    'export const handler = () => {};',
    'class Log {',
    'static *read<T>(x: T) {',
  ].map((line) => stepsOf('a.ts', `/** Walk: a 1 — x */\n${line}`)[0]!.name);
  assert.deepEqual(names, ['#flush', 'handler', 'Log', 'read']);
});
