import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { test } from 'node:test';

/**
 * The directories of src/ from the bottom up, as the README lists them. Those of one floor do not import each other.
 */
const FLOORS = [
  ['requests'],
  ['nodes', 'records'],
  ['context'],
  ['idempotency', 'streams', 'share-groups'],
  ['events', 'queues', 'webhooks', 'rest-proxy', 'rpc'],
  ['server'],
];

test('a directory imports only from lower floors, types included', () => {
  const cwd = join(import.meta.dirname, '../src');
  const directoryOf = (path: string): string => path.split(sep)[0]!;
  const floorOf = (path: string): number => FLOORS.findIndex((names) => names.includes(directoryOf(path)));
  const files = globSync('*/**/*.ts', { cwd }).filter((file) => !file.endsWith('.test.ts'));
  assert.deepEqual([...new Set(files.map(directoryOf))].sort(), FLOORS.flat().sort());
  const upward = files.flatMap((file) =>
    [...readFileSync(join(cwd, file), 'utf8').matchAll(/from '(\.[^']+)'/g)]
      .map(([, path]) => join(dirname(file), path!))
      .filter((target) => directoryOf(target) !== directoryOf(file) && floorOf(target) >= floorOf(file))
      .map((target) => `${file} imports ${target}`),
  );
  assert.deepEqual(upward, []);
});
