import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JsonSchema } from '@skarab/schemas';
import { jsonValidator } from './json-validator.ts';

const DRAFT_4 = 'http://json-schema.org/draft-04/schema#';
const MODERN = 'https://json-schema.org/draft/2020-12/schema';
const text = { type: 'string' };
const user = (description: string) => ({ $id: '/parts/user', description, ...text });

const SAMPLES: Readonly<Record<string, readonly [schema: object, valid: unknown, invalid: unknown]>> = {
  'multipleOf with a fraction': [{ multipleOf: 0.01 }, 19.99, 19.991],
  'a pattern that is invalid with the flag u': [{ pattern: '^[\\w-.]+\\-$' }, 'a.b-', '!'],
  'id without $schema': [{ id: 'urn:shop:order', ...text }, 'a', 1],
  'a part that is copied with its $id': [{ properties: { a: user('one'), b: user('other') } }, { a: 'x' }, { b: 1 }],
  'nullable without a type': [{ nullable: true, anyOf: [text] }, 'a', 1],
  'nullable, which is no keyword': [{ nullable: true, ...text }, 'a', null],
  '$async, which is no keyword': [{ $async: true, ...text }, 'a', 1],
  'an optional property named constructor': [{ properties: { constructor: text } }, {}, { constructor: 1 }],
  'a required property named toString': [{ required: ['toString'] }, { toString: 1 }, {}],
  'a constant with a property named valueOf': [{ const: { valueOf: 1, a: 2 } }, { a: 2, valueOf: 1 }, { valueOf: 2 }],
  'repeated entries and annotations of a wrong type': [
    { enum: [1, 1], required: ['a', 'a'], title: 5, examples: 'x' },
    1,
    2,
  ],
  'keywords beside $ref in draft 7': [{ $ref: '#/definitions/a', maxLength: 1, definitions: { a: text } }, 'long', 1],
  'keywords beside $ref in 2020-12': [
    { $schema: MODERN, $ref: '#/$defs/a', maxLength: 1, $defs: { a: text } },
    'a',
    'long',
  ],
  '$defs for a part in definitions': [{ $ref: '#/$defs/a', definitions: { a: text } }, 'a', 1],
  'an exclusive limit of draft 4': [{ $schema: DRAFT_4, maximum: 2, exclusiveMaximum: true }, 1, 2],
  'a constant of draft 4 with an id': [{ $schema: DRAFT_4, enum: [{ id: 'a' }] }, { id: 'a' }, { $id: 'a' }],
  'a tuple of draft 7': [{ items: [text], additionalItems: false }, ['a'], ['a', 'b']],
  'a document that is not in the registry': [{ properties: { a: { $ref: DRAFT_4 }, b: text } }, { a: {} }, { b: 1 }],
};

for (const [name, [document, valid, invalid]] of Object.entries(SAMPLES))
  test(`tells valid from invalid values under ${name}`, async () => {
    const schema = new JsonSchema(JSON.stringify(document));
    schema.validate();
    const check = await jsonValidator(schema);
    check(valid);
    assert.throws(() => check(invalid), /^TypeError: the value/);
  });
