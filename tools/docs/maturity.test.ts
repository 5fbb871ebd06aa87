import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

/** Returns the level of each table row that has a link and a level, by the target of its first link. */
function levelsIn(path: string): Record<string, string> {
  const text = readFileSync(join(import.meta.dirname, '../..', path), 'utf8');
  const rows = text.matchAll(/^\|.*?\]\((?:docs\/)?([^)]+)\).*\| (Alpha|Beta|Stable) \|/gm);
  return Object.fromEntries(rows.map(([, manual, level]) => [manual, level]));
}

test('the known issues give a reason for the maturity level of each system in the README', () => {
  const claimed = levelsIn('README.md');
  assert.ok(Object.keys(claimed).length > 10);
  assert.deepEqual(levelsIn('docs/known-issues.md'), claimed);
});
