import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isLatest } from './versions.ts';

test('a stable version is the latest unless a higher stable version is published', () => {
  assert.equal(isLatest('1.10.0', ['1.9.0', '1.10.0', '2.0.0-rc.1', '1.11.0-minimal', 'latest']), true);
  assert.equal(isLatest('1.9.1', ['1.9.0', '1.10.0']), false);
});

test('a prerelease is never the latest', () => {
  assert.equal(isLatest('1.0.0-rc.1', []), false);
});
