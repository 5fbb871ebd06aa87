import { test } from 'node:test';
import { MemoryRegistry } from './memory-registry.ts';
import { run } from './steps.ts';

const proto = (text: string) => ({ schemaType: 'PROTOBUF', schema: `syntax = "proto3"; ${text}` });
const json = (schema: object) => ({ schemaType: 'JSON', schema: JSON.stringify(schema) });

test('the first version of a subject must be valid too', () => {
  const register = 'POST /subjects/s/versions';
  run(new MemoryRegistry(), [
    [
      register,
      proto('import "other.proto"; message M { Other a = 1; }'),
      /^42201 .* imports "other.proto", which is missing/s,
    ],
    [register, proto('message M { Other a = 1; }'), /^42201 .* "Other" is not defined/s],
    [register, proto('message M { message N { int32 a = 1; bool b = 1; } }'), /^42201 .* N has the field 1 twice/s],
    [register, json({ properties: { a: { type: 'text' } } }), /^42201 .* type must be /],
    [register, proto('message M { required int32 a = 1; }'), /^42201 .* which proto3 forbids/s],
    [register, json({ properties: 5 }), /^42201 .* properties must be an object/],
    [register, json({ anyOf: [{ required: true }] }), /^42201 .* required must be an array/],
    [register, json({ items: { $ref: '#/definitions/a' } }), /^42201 .* #\/definitions\/a is not defined/],
    ['POST /compatibility/subjects/s/versions/latest', json({ type: 'text' }), /^42201 /],
    [register, json({ properties: { type: { $ref: '#' } }, default: { type: 1 } }), { id: 1 }],
  ]);
});

test('an invalid schema can be imported, and replaced unless warnings are binding', () => {
  const valid = proto('message M { int32 a = 1; }');
  run(new MemoryRegistry(), [
    ['PUT /mode', { mode: 'IMPORT' }, { mode: 'IMPORT' }],
    ['POST /subjects/s/versions', { ...proto('message M { Other a = 1; }'), id: 1 }, { id: 1 }],
    ['DELETE /mode', { mode: 'IMPORT' }],
    ['PUT /config/s', { failOnWarnings: true }, { failOnWarnings: true }],
    ['POST /subjects/s/versions', valid, /^40901 .* "Other" is not defined/s],
    ['PUT /config/s', { failOnWarnings: false }, { failOnWarnings: false }],
    ['POST /subjects/s/versions?normalize=true', valid, { id: 2 }],
  ]);
});
