import assert from 'node:assert/strict';
import { test } from 'node:test';
import { affectedTests } from './changes.ts';

const dependencies = new Map([
  ['packages/server/broker', ['packages/server/log']],
  ['packages/server/log', ['packages/shared/base']],
  ['packages/shared/base', []],
]);
const tests = [
  'packages/shared/base/a.test.ts',
  'packages/server/log/b.test.ts',
  'packages/server/broker/c.test.ts',
  'tools/d.test.ts',
];
const affectedBy = (...changed: string[]): string[] => affectedTests(tests, changed, dependencies);

test('a change of a package affects it, the packages above it, and the tests outside of packages', () => {
  assert.deepEqual(affectedBy('packages/server/log/src/segment.ts'), tests.slice(1));
  assert.deepEqual(affectedBy('packages/shared/base/src/clock.ts'), tests);
});

test('a changed test affects only itself, a document nothing, and shared code everything', () => {
  assert.deepEqual(affectedBy('packages/server/log/b.test.ts', 'README.md'), ['packages/server/log/b.test.ts']);
  assert.deepEqual(affectedBy('tests/harness/cluster/node-process.ts'), tests);
});
