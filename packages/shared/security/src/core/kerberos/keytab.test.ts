import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newestKeys } from './keytab.ts';

test('returns the newest key of each allowed type, and prefers the types of the newest version', () => {
  const entry = (version: number, type: number, principal = 'a@R') => ({
    principal,
    version,
    key: { type, value: Uint8Array.of(version) },
  });
  const entries = [entry(1, 20), entry(1, 18), entry(2, 17), entry(2, 18), entry(2, 19), entry(3, 18, 'b@R')];
  const expected = [entry(2, 18), entry(2, 17), entry(1, 20)].map(({ key }) => key);
  assert.deepEqual(newestKeys(entries, 'a@R', [20, 18, 17]), expected);
});
