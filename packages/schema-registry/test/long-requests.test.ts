/** Requests that parse many schemas yield to the event loop between them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryRegistry } from './memory-registry.ts';

const VERSIONS = 20;
const schemaOf = (i: number) => ({ schema: `{"type":"fixed","name":"F","size":${i}}` });

const first = new MemoryRegistry();
first.call('PUT /config', { compatibility: 'NONE' });
for (let i = 0; i < VERSIONS; i++) first.call('POST /subjects/s/versions', schemaOf(i));

for (const request of ['POST /subjects/s', 'POST /subjects/s/versions', 'GET /schemas?format=resolved'])
  test(`${request} yields for each version after a start`, () => {
    const registry = new MemoryRegistry(first.records);
    registry.call(request, schemaOf(0));
    assert.equal(registry.turns, VERSIONS);
  });

test('a lookup does not yield once the versions are parsed', () => {
  const registry = new MemoryRegistry(first.records);
  for (let i = 0; i < 2; i++) registry.call('POST /subjects/s', schemaOf(i));
  assert.equal(registry.turns, VERSIONS);
});
