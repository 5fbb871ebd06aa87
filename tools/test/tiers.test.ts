import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { selectFiles, testFiles, tierOf } from './tiers.ts';

const tiers = {
  'packages/server/log/src/core/a.test.ts': 'quick',
  'packages/server/log/test/b.jvm.test.ts': 'interop',
  'packages/server/log/test/c.system.test.ts': 'system',
  'packages/server/log/test/d.long.test.ts': 'long',
  'tests/harness/e.test.ts': 'quick',
  'tests/interop/f.test.ts': 'interop',
  'tests/long/g.test.ts': 'long',
  'tests/system/h.jvm.test.ts': 'interop',
  'tests/system/i.test.ts': 'system',
};
const files = Object.keys(tiers);

test('the end of a name decides the tier, and otherwise the directory', () => {
  assert.deepEqual(files.map(tierOf), Object.values(tiers));
});

test('a filter selects from the tier, and from all tiers if nothing in the tier matches', () => {
  assert.deepEqual(selectFiles(files, 'system', []), [
    'packages/server/log/test/c.system.test.ts',
    'tests/system/i.test.ts',
  ]);
  assert.deepEqual(selectFiles(files, 'long', []), files);
  assert.deepEqual(selectFiles(files, 'quick', ['./packages/server/log']), ['packages/server/log/src/core/a.test.ts']);
  assert.deepEqual(selectFiles(files, 'quick', ['interop/f', 'f.test']), ['tests/interop/f.test.ts']);
  assert.deepEqual(selectFiles(files, 'quick', ['nothing']), []);
});

test('finds the test files of the repository, and none of a dependency', () => {
  const found = testFiles(resolve(import.meta.dirname, '../..'));
  assert.ok(found.includes('tools/test/tiers.test.ts'));
  assert.deepEqual(
    found.filter((path) => path.includes('node_modules')),
    [],
  );
});
