import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import { describe, test } from 'node:test';
import { findDetectingTest, readRules } from './detection.ts';

describe('a test fails if its rule is broken', {
  concurrency: availableParallelism(),
  // With Infinity, the suite would inherit the runner's ten minutes. Each process of a rule has a limit of its own.
  timeout: 24 * 3_600_000,
}, () => {
  for (const rule of readRules())
    test(rule.rule, async () => assert.notEqual(await findDetectingTest(rule), null, `${rule.test} has passed`));
});
