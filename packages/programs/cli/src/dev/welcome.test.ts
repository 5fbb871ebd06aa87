import assert from 'node:assert/strict';
import { test } from 'node:test';
import { welcome } from './welcome.ts';

test('the welcome recommends the demo only if it is not running', () => {
  const textOf = (hasDemo: boolean) => welcome('127.0.0.1:9092', 'deleted on exit', [], 'skarab', hasDemo);
  assert.match(textOf(false), /skarab dev --all --demo/);
  assert.doesNotMatch(textOf(true), /--demo/);
});
