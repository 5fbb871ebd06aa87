import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findFormatFaults } from './formats.ts';

const faultsOf = (samples: string[], tests: string): string[] =>
  findFormatFaults(samples, tests).filter((fault) => fault.includes('s3-plan'));

test('a format needs a sample, and tests of its reader, its writer and a newer version', () => {
  assert.equal(faultsOf([], '').length, 3);
  const tests = "assertFrozen(\n's3-plan', plan); newerVersionOf('s3-plan'); sampleOf<Plan>('s3-plan', 'v1');";
  assert.deepEqual(faultsOf(['s3-plan/v1.json'], tests), []);
  assert.deepEqual(faultsOf(['s3-plan/v1.json', 's3-plan/v0.json'], tests), [
    'no test reads tests/formats/s3-plan/v0.json with sampleOf',
  ]);
});
