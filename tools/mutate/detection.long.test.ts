import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import { describe, test } from 'node:test';
import { findDetectingTest, readRules } from './detection.ts';

describe('a test fails if its rule is broken', {
  concurrency: availableParallelism(),
  timeout: Number.POSITIVE_INFINITY,
}, () => {
  for (const rule of readRules())
    test(rule.rule, async () => assert.notEqual(await findDetectingTest(rule), null, `${rule.test} has passed`));
});
