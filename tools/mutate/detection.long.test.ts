import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import { describe, test } from 'node:test';
import { LONG_TIMEOUT_MS } from '../../tests/harness/time-limits.ts';
import { findDetectingTest, readRules } from './detection.ts';

describe('a test fails if its rule is broken', {
  concurrency: availableParallelism(),
  // Each process of a rule has a limit of its own.
  timeout: LONG_TIMEOUT_MS,
}, () => {
  for (const rule of readRules())
    test(rule.rule, async () => assert.notEqual(await findDetectingTest(rule), null, `${rule.test} has passed`));
});
