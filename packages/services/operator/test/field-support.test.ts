import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse } from 'yaml';
import { SERVED_KINDS } from '../src/chart.ts';
import { FieldValidator, ignored, oneOf, rejected, supported } from '../src/core/field-support.ts';

for (const { kind, fieldSupport } of SERVED_KINDS) {
  test(`every field of ${kind.kind} has a support level, and every entry names a field`, () => {
    const { spec } = parse(readFileSync(new URL(`../crds/${kind.kind.toLowerCase()}.yaml`, import.meta.url), 'utf8'), {
      maxAliasCount: -1,
    });
    assert.deepEqual([`${spec.group}/${spec.versions[0].name}`, spec.names.plural], [kind.apiVersion, kind.plural]);
    assert.deepEqual(
      new FieldValidator(fieldSupport).compareWithSchema(spec.versions[0].schema.openAPIV3Schema.properties.spec),
      [],
    );
  });
}

const table = new FieldValidator({ 'list.{a,b}': supported(), 'list.c': ignored('Why.'), d: rejected('Because.') });

test('a field without a support level and an entry without a field are found', () => {
  const schema = {
    properties: { list: { items: { properties: { a: {}, c: {}, new: {} } } }, d: { properties: { inner: {} } } },
  };
  assert.deepEqual(table.compareWithSchema(schema), ['list.new has no support level', 'list.b is not a field']);
});

test('an ignored field warns once, and a refused or unknown one refuses', () => {
  const spec = {
    list: [
      { a: { any: 1 }, c: 1 },
      { c: 2, new: 3 },
    ],
    d: {},
  };
  const { warnings, errors } = table.validate({ apiVersion: '', kind: '', metadata: { name: '' }, spec });
  assert.deepEqual(warnings, [{ reason: 'IgnoredField', message: 'spec.list.c has no effect. Why.' }]);
  assert.match(errors.join('\n'), /^spec\.list\.new is unknown.*\nspec\.d is not supported\. Because\.$/);
});

test('an unknown value of a field or of a switch is rejected, and a field with fixed values must declare them', () => {
  const validator = new FieldValidator({ 'list.type': oneOf('a,b'), mode: supported() });
  const metadata = { name: '', annotations: { 'strimzi.io/managed': 'no' } };
  const { errors } = validator.validate({
    apiVersion: '',
    kind: '',
    metadata,
    spec: { list: [{ type: 'a' }, { type: 'oauth' }] },
  });
  assert.deepEqual(errors, [
    'spec.list.type cannot be "oauth". Use one of a, b.',
    'The annotation strimzi.io/managed must be true or false.',
  ]);
  const schema = {
    properties: { list: { items: { properties: { type: { enum: ['b', 'a'] } } } }, mode: { enum: ['c'] } },
  };
  assert.deepEqual(validator.compareWithSchema(schema), ['mode must declare the values c']);
});
