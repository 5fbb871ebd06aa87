import assert from 'node:assert/strict';
import { test } from 'node:test';
import { collectReferences, type StoredText } from './references.ts';
import type { SchemaReference } from './schema.ts';

const uses = (...names: string[]): SchemaReference[] => names.map((name) => ({ name, subject: name, version: 1 }));

function collect(start: readonly string[], stored: Readonly<Record<string, StoredText>>): string[] {
  const search = collectReferences(uses(...start));
  let step = search.next();
  while (!step.done) step = search.next(stored[step.value.subject] ?? { schema: '' });
  return step.value.map(({ name }) => name);
}

test('each referenced schema comes once, after those that it uses', () => {
  const stored = {
    a: { schema: 'a', references: uses('shared', 'b') },
    b: { schema: 'b', references: uses('shared') },
    shared: { schema: 's' },
  };
  assert.deepEqual(collect(['b', 'a'], stored), ['shared', 'b', 'a']);
});

test('cycles end', () => {
  const stored = { a: { schema: 'a', references: uses('b') }, b: { schema: 'b', references: uses('a') } };
  assert.deepEqual(collect(['a'], stored), ['b', 'a']);
});

test('an endless chain is an error', () => {
  const search = collectReferences(uses('0'));
  let step = search.next();
  assert.throws(() => {
    for (let i = 1; !step.done; i++) step = search.next({ schema: '', references: uses(String(i)) });
  }, /uses more than 1000/);
});
