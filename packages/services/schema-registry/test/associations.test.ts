/** Tests the behaviour of associations that the comparison with Confluent's registry does not cover. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { topic } from './confluent/requests/associations.ts';
import { int, long, one, two } from './confluent/requests/samples.ts';
import { MemoryRegistry } from './memory-registry.ts';
import { run } from './steps.ts';

const subjectsAt = (registry: MemoryRegistry, path: string): string[] =>
  (registry.call(`GET /associations/${path}`) as { subject: string }[]).map(({ subject }) => subject);

test('a request that fails in part changes nothing', () => {
  const registry = new MemoryRegistry();
  registry.call('POST /associations', topic('a', { schema: one }));
  const references = [{ name: 'R', subject: ':.n:a-value', version: 1 }];
  registry.call('POST /subjects/:.n:user/versions', { schema: '["null","R"]', references });
  const { length } = registry.records;
  const twice = [int, long].map((schema, i) => ({ subject: 's', schema, associationType: ['key', 'value'][i] }));
  run(registry, [
    ['DELETE /associations/resources/id-a?cascadeLifecycle=true', /^42206 /],
    ['POST /associations', topic('b', { schema: one }, { schema: { schema: '{' }, associationType: 'key' }), /^42201 /],
    ['PUT /associations/resources/id-b', topic('b', ...twice), /^42212 .*twice/],
    ['POST /associations', topic('b', { schema: { ...two, id: 7 } }), /^42212 .*imported/],
    ['POST /associations', { ...topic('b', { schema: one }), resourceId: 'x'.repeat(257) }, /^42212 .*max length/],
    ['POST /associations', topic('b', { subject: 's', lifecycle: 'weak' }), /^400 /],
  ]);
  assert.equal(registry.records.length, length);
});

test('after compaction, associations remain, and the IDs of subjects that went with theirs are not assigned again', () => {
  const first = new MemoryRegistry();
  first.call('POST /associations', topic('a', { schema: int }));
  first.call('POST /associations', topic('b', { schema: one }, { schema: one, associationType: 'key' }));
  first.call('DELETE /associations/resources/id-b?cascadeLifecycle=true');
  const last = new Map(first.records.map((record) => [record.key, record]));
  const registry = new MemoryRegistry(
    first.records.filter((record) => last.get(record.key) === record && record.value !== null),
  );
  assert.deepEqual(subjectsAt(registry, 'resources/n/a'), [':.n:a-value']);
  assert.deepEqual(subjectsAt(registry, 'resources/n/b'), []);
  run(registry, [['POST /subjects/:.n:s/versions', long, { id: 3 }]]);
});

test('callers see and change only the associations of their subjects and topics', () => {
  const registry = new MemoryRegistry();
  for (const subject of ['own', 'own-too', 'secret']) registry.call(`POST /subjects/${subject}/versions`, one);
  registry.call('POST /associations', topic('other', { subject: 'secret' }));
  registry.access = (operation, subject) => operation !== 'Delete' && subject.startsWith('own');
  assert.deepEqual(subjectsAt(registry, 'resources/id-other'), []);
  assert.deepEqual(subjectsAt(registry, 'resources/-/other'), []);

  registry.call('POST /associations', topic('own', { subject: 'own', lifecycle: 'STRONG' }));
  assert.deepEqual(subjectsAt(registry, 'subjects/own'), ['own']);
  const referencing = { schema: '"R"', references: [{ name: 'R', subject: 'secret', version: 1 }] };
  const ownKey = { subject: 'own-too', associationType: 'key' };

  run(registry, [
    ['GET /associations/subjects/secret', /^40301 .*Read on Subject: secret/],
    ['POST /associations', topic('own2', { subject: 'secret' }), /^40301 .*Write on Subject: secret/],
    ['POST /associations', topic('third', { subject: 'own-too' }), /^40301 .*Write on Subject: third-value/],
    [
      'POST /associations',
      { ...topic('own2', ownKey), resourceId: 'id-other' },
      /^40301 .*Write on Subject: other-key/,
    ],
    ['PUT /associations/resources/id-other', topic('other', { lifecycle: 'STRONG' }), /^40301 .*Write/],
    ['PUT /associations/resources/id-own', topic('own', { schema: referencing }), /^40301 .*Read on Subject: secret/],
    ['DELETE /associations/resources/id-other', /^40301 .*Write/],
    ['DELETE /associations/resources/id-own?cascadeLifecycle=true', /^40301 .*Delete/],
    ['DELETE /associations/resources/id-own', ''],
  ]);
});
