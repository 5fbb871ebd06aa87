import assert from 'node:assert/strict';
import { test } from 'node:test';
import { durationMs } from './duration.ts';

test('parses durations as Java does', () => {
  const valid = { PT24H: 86_400_000, P1DT1M: 86_460_000, 'pt1.5s': 1500, PT0S: 0 };
  for (const [text, ms] of Object.entries(valid)) assert.equal(durationMs(text), ms, text);
  for (const text of ['', 'P', 'PT', 'P1DT', '24h', 'PT-1S']) assert.ok(Number.isNaN(durationMs(text)), text);
});
