/** What a permanent deletion must leave behind. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryRegistry } from './memory-registry.ts';
import { run, type Step } from './steps.ts';

const record = (name: string, ...fields: object[]): string => JSON.stringify({ type: 'record', name, fields });
const removed = (subject: string, versions: number[]): Step[] => [
  [`DELETE /subjects/${subject}`, versions],
  [`DELETE /subjects/${subject}?permanent=true`, versions],
];

/** A registry that has read the topic after Kafka has compacted it, and has removed the records without a value. */
function restarted({ records }: MemoryRegistry): MemoryRegistry {
  const last = new Map(records.map((entry) => [entry.key, entry]));
  return new MemoryRegistry(records.filter((entry) => last.get(entry.key) === entry && entry.value !== null));
}

test('no ID is assigned twice, also after compaction and a restart', () => {
  const registry = new MemoryRegistry();
  run(registry, [
    ['POST /subjects/a/versions', { schema: '"int"' }, { id: 1 }],
    ['POST /subjects/b/versions', { schema: '"long"' }, { id: 2 }],
    ['POST /subjects/:.test:a/versions', { schema: '"int"' }, { id: 1 }],
    ...removed('b', [1]),
    ...removed(':.test:a', [1]),
  ]);

  const second = restarted(registry);
  run(second, [
    ['GET /subjects?deleted=true', ['a']],
    ['GET /schemas/ids/2', '40403 Schema 2 not found'],
    ['POST /subjects/b/versions', { schema: '"string"' }, { id: 3 }],
    ['POST /subjects/:.test:b/versions', { schema: '"string"' }, { id: 2 }],
    ['DELETE /subjects/b', [1]],
    ['DELETE /subjects/b/versions/1?permanent=true', 1],
  ]);
  run(restarted(second), [['POST /subjects/b/versions', { schema: '"bytes"' }, { id: 4 }]]);
});

test('the highest ID is stored as a soft-deleted schema, which every registry reads', () => {
  const registry = new MemoryRegistry();
  run(registry, [['POST /subjects/a/versions', { schema: '"int"' }, { id: 1 }], ...removed('a', [1])]);
  const kept = registry.records.find(({ key }) => key.includes('__last_id'))!;
  assert.equal(kept.key, '{"keytype":"SCHEMA","subject":"__last_id","version":1,"magic":1}');
  const { id, deleted, schema } = JSON.parse(kept.value!) as Record<string, unknown>;
  assert.deepEqual([id, deleted], [1, true]);
  run(registry, [
    ['POST /subjects/a/versions', { schema }, { id: 2 }],
    ['POST /subjects/__last_id/versions', { schema: '"int"' }, /^42208 /],
  ]);
});

test('keeps what soft-deleted schemas reference, because clients still read records with them', () => {
  const inner = record('Inner', { name: 'a', type: 'int' });
  const outer = record('Outer', { name: 'inner', type: 'Inner' });
  const references = [{ name: 'Inner', subject: 'inner', version: 1 }];
  run(new MemoryRegistry(), [
    ['POST /subjects/inner/versions', { schema: inner }, { id: 1 }],
    ['POST /subjects/outer/versions', { schema: outer, references }, { id: 2 }],
    ['DELETE /subjects/outer', [1]],
    ['DELETE /subjects/inner', [1]],
    ['DELETE /subjects/inner?permanent=true', /^42206 /],
    ['GET /schemas/ids/2/schema?format=resolved', outer.replace('"Inner"', inner)],
    ['DELETE /subjects/outer?permanent=true', [1]],
    ['DELETE /subjects/inner?permanent=true', [1]],
  ]);
});

test('a removed version that is registered again has its new schema everywhere', () => {
  const outer = record('Outer', { name: 'inner', type: 'Inner' });
  const references = [{ name: 'Inner', subject: 'inner', version: 1 }];
  run(new MemoryRegistry(), [
    ['POST /subjects/inner/versions', { schema: record('Inner', { name: 'a', type: 'int' }) }, { id: 1 }],
    ['POST /compatibility/subjects/outer/versions', { schema: outer, references }, { is_compatible: true }],
    ...removed('inner', [1]),
    ['POST /subjects/inner/versions', { schema: record('Other') }, { id: 2 }],
    ['POST /subjects/outer/versions', { schema: outer, references }, /^42201 .*Undefined name: "Inner"/],
  ]);
});
