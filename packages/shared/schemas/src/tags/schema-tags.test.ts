/**
 * Tests the handling of tags where it differs from Confluent's registry. The tests of @skarab/schema-registry compare
 * everything else with that registry.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSchema } from '../parse-schema.ts';
import type { SchemaType } from '../schema.ts';
import { type TagChange, tagsOf, withTags } from './schema-tags.ts';

const field = (entityPath: string, tag = 'PII'): TagChange => {
  return { schemaEntity: { entityPath, entityType: 'sr_field' }, tags: [tag], isRemoval: false };
};

/** Returns the tags after the changes, as `PATH=TAGS`. */
function changed(type: SchemaType, schema: object | string, ...changes: TagChange[]): string[] {
  const text = withTags(parseSchema(type, typeof schema === 'string' ? schema : JSON.stringify(schema), []), changes);
  return tagsOf(parseSchema(type, text, [])).map(({ schemaEntity, tags }) => `${schemaEntity.entityPath}=${tags}`);
}

const object = (properties: object) => ({ type: 'object', properties });

test('a short Avro path must name one field', () => {
  const inner = { type: 'record', name: 'R', namespace: 'b', fields: [{ name: 'x', type: 'int' }] };
  const outer = { type: 'record', name: 'R', namespace: 'a', fields: [{ name: 'x', type: inner }] };
  assert.deepEqual(changed('AVRO', outer, field('b.R.x')), ['b.R.x=PII']);
  assert.throws(() => changed('AVRO', outer, field('R.x')), /several parts/);
});

test('a branch of a JSON Schema is found by its position, or else by its property', () => {
  const schema = { anyOf: [object({ a: {} }), object({ a: {}, b: {} })] };
  assert.deepEqual(changed('JSON', schema, field('anyof.1.object.a')), ['anyof.1.object.a=PII']);
  assert.deepEqual(changed('JSON', schema, field('anyof.0.object.b')), ['anyof.1.object.b=PII']);
  assert.throws(() => changed('JSON', schema, field('object.a')), /several parts/);
});

test('a property that is an object has one list of tags, as a field and as a record', () => {
  const record = { ...field(''), schemaEntity: { entityPath: 'object.a.object', entityType: 'sr_record' } } as const;
  assert.deepEqual(changed('JSON', object({ a: object({}) }), field('object.a', 'KEY'), record), ['object.a=KEY,PII']);
});

test('a tag with quotes does not change the rest of a Protobuf schema', () => {
  const tag = '"] }]; int32 b = 2; // é\n\\';
  assert.deepEqual(changed('PROTOBUF', 'message M { optional int32 a = 1; }', field('M.a', tag)), [`M.a=${tag}`]);
});

test('paths have a limit', () => {
  const schema = parseSchema('JSON', JSON.stringify(object({ ['a'.repeat(2000)]: { 'confluent:tags': ['PII'] } })), []);
  assert.throws(() => tagsOf(schema), /longer than 2000/);
  const many = object(Object.fromEntries(Array.from({ length: 2000 }, (_, i) => [i, { 'confluent:tags': ['PII'] }])));
  assert.throws(() => changed('JSON', object({ ['a'.repeat(1000)]: many })), /in all/);
});
