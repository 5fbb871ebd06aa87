import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selectScenarios } from '../scenarios/catalogue.ts';
import { planSteps } from './steps.ts';

test('a system finishes a series and stops before the next begins, and other scenarios have all systems', () => {
  const selected = selectScenarios(['idle-partitions-4000', 'idle-partitions-0', 'small-batches']);
  assert.deepEqual(
    planSteps(selected, ['a', 'b']).map(({ scenario, systems, endsSeries }) => [scenario.name, systems, endsSeries]),
    [
      ['small-batches', ['a', 'b'], false],
      ['idle-partitions-0', ['a'], false],
      ['idle-partitions-4000', ['a'], true],
      ['idle-partitions-0', ['b'], false],
      ['idle-partitions-4000', ['b'], true],
    ],
  );
});
