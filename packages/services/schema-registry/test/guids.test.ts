import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';
import { MemoryRegistry } from './memory-registry.ts';
import { run } from './steps.ts';

function hexOf(body: object): string {
  const { guid } = new MemoryRegistry().call('POST /subjects/s/versions', body) as { guid: string };
  return guid.replaceAll('-', '');
}

test("GUIDs are derived as Confluent's client for Java does it", () => {
  const schema = '"string"';
  assert.equal(hexOf({ schema }), '095d71cf12556b9d5e330ad575b3df5d');
  const metadata = { sensitive: ['b'], properties: { b: 'B', 9: 'N', 10: 'T' }, tags: { 'R.a': ['PII', 'KEY'] } };
  assert.equal(hexOf({ schema, metadata }), hash('md5', '"string"\x01R.aKEYPII10T9NbBb'));
  const rule = { name: 'n', type: 'CEL', expr: 'e', params: { k: 'v' }, disabled: true };
  const ruleSet = { domainRules: [rule], migrationRules: [{ name: 'm', mode: 'UPGRADE', type: 'JSONATA' }] };
  assert.equal(
    hexOf({ schema, ruleSet }),
    hash('md5', '"string"\x01mTRANSFORMUPGRADEJSONATAnTRANSFORMWRITEREADCELkve\x01'),
  );
  assert.equal(hexOf({ schema, ruleSet: { enableAt: 'CLIENT' } }), hash('md5', '"string"\x01CLIENT'));
});

test('different schemas with the same GUID have different IDs', () => {
  const schema = '{"type":"string","title":"t"}';
  run(new MemoryRegistry(), [
    ['POST /subjects/a/versions', { schema }, { id: 1 }],
    ['POST /subjects/b/versions', { schema, schemaType: 'JSON' }, { id: 2 }],
    ['POST /subjects/c/versions', { schema, metadata: { properties: { a: 'bc' } } }, { id: 3 }],
    ['POST /subjects/d/versions', { schema, metadata: { properties: { ab: 'c' } } }, { id: 4 }],
    ['PUT /mode/e', { mode: 'IMPORT' }, { mode: 'IMPORT' }],
    ['POST /subjects/e/versions', { schema, schemaType: 'JSON', id: 1 }, /^42205 /],
  ]);
});

test('a GUID is found, and keeps its ID, while any schema has it', () => {
  const registry = new MemoryRegistry();
  const schema = '"string"';
  const { guid } = registry.call('POST /subjects/a/versions', { schema }) as { guid: string };
  run(registry, [
    ['PUT /mode/b', { mode: 'IMPORT' }, { mode: 'IMPORT' }],
    ['POST /subjects/b/versions', { schema, id: 7 }, { id: 7 }],
    ['DELETE /subjects/a', [1]],
    ['DELETE /subjects/a?permanent=true', [1]],
    [`GET /schemas/guids/${guid}/ids`, [{ context: '.', id: 7 }]],
    ['POST /subjects/c/versions', { schema }, { id: 7 }],
  ]);
});
