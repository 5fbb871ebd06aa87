import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { groupOf, selectFiles, testFiles, tierOf } from './tiers.ts';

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

test('a filter selects from the candidates, and from the others if no candidate matches', () => {
  const quick = files.filter((file) => tierOf(file) === 'quick');
  assert.deepEqual(selectFiles(quick, [], files), quick);
  assert.deepEqual(selectFiles(quick, ['./packages/server/log'], files), ['packages/server/log/src/core/a.test.ts']);
  assert.deepEqual(selectFiles(quick, ['interop/f', 'f.test'], files), ['tests/interop/f.test.ts']);
  assert.deepEqual(selectFiles(quick, ['nothing'], files), []);
});

test('the group of a file is its package or its suite', () => {
  const paths = [
    'packages/server/log/src/a.ts',
    'tests/interop/cluster/b.ts',
    'tests/interop/c.ts',
    'tools/pack/x/d.ts',
  ];
  assert.deepEqual(paths.map(groupOf), ['packages/server/log', 'tests/interop/cluster', 'tests/interop', 'tools/pack']);
});

test('finds the test files of the repository, and none of a dependency', () => {
  const found = testFiles(resolve(import.meta.dirname, '../..'));
  assert.ok(found.includes('tools/test/tiers.test.ts'));
  assert.deepEqual(
    found.filter((path) => path.includes('node_modules')),
    [],
  );
});
