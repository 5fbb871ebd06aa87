import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildResources, parseSettings } from './resources.ts';

test('every resource of the benchmark has the label that chooses its operator', () => {
  for (const [operator, label] of Object.entries({ skarab: 'true', strimzi: 'false' })) {
    const { kafka, pool, topic } = buildResources('ns', 'bench', parseSettings([`operator=${operator}`]));
    for (const { metadata } of [kafka, pool, topic(0)]) assert.equal(metadata.labels?.['skarab.io/operator'], label);
  }
});
