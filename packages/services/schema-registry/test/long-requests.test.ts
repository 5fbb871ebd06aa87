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
    // The version with the same text need not be parsed.
    assert.equal(registry.turns, request.startsWith('POST') ? VERSIONS - 1 : VERSIONS);
  });

test('a lookup does not yield once the versions are parsed', () => {
  const registry = new MemoryRegistry(first.records);
  for (let i = 0; i < 2; i++) registry.call('POST /subjects/s', schemaOf(i));
  assert.equal(registry.turns, VERSIONS);
});

test('a long Protobuf schema yields between its phases, and is not parsed again for a lookup', () => {
  const messages = Array.from({ length: 1000 }, (_, i) => `message M${i} { M0 f = 1 [deprecated = true]; }`);
  const body = { schemaType: 'PROTOBUF', schema: `syntax = "proto3"; ${messages.join('')}` };
  const registry = new MemoryRegistry();
  registry.call('POST /subjects/s/versions?normalize=true', body);
  assert.ok(registry.turns >= 10, `${registry.turns} turns`);
  registry.call('POST /subjects/s?normalize=true', body);
  const { turns } = registry;
  assert.equal((registry.call('POST /subjects/s?normalize=true', body) as { id: number }).id, 1);
  assert.equal(registry.turns, turns);
});
