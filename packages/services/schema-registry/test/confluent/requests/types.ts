/** The texts of the three types of schemas: stored, normalized, formatted and invalid ones. */
import { why } from './reasons.ts';
import { a, json, proto, type RegistryRequest, record } from './samples.ts';

const avro = {
  schema: `{ "fields": [
    { "type": { "logicalType": "timestamp-millis", "type": "long" }, "name": "at", "z": 1, "doc": "When", "b": 1.50 },
    { "name": "kind", "type": { "type": "enum", "name": "com.other.Kind", "symbols": ["A", "B"], "default": "A" }, "aliases": ["y", "x"] },
    { "name": "tags", "type": { "type": "map", "values": { "type": "array", "items": { "type": "string" } } }, "default": {}, "order": "ignore" },
    { "name": "price", "type": "double", "default": 1 },
    { "name": "next", "type": ["null", "com.acme.Order"], "default": null }
  ], "name": "Order", "namespace": "com.acme", "type": "record", "doc": "ä\\n", "connect.name": "x", "aliases": ["Old"] }`,
};
const document = {
  schemaType: 'JSON',
  schema: `{ "$schema": "http://json-schema.org/draft-07/schema#", "type": "object", "title": "ä\\u00e4", "required": ["z", "a"],
    "properties": { "z": { "type": "number", "minimum": 1.50, "maximum": 1e3, "examples": [-0.0, 1.5e1, 0.0000001, 0.000001, 12.5e-9] }, "a": { "$ref": "#/definitions/A" } },
    "definitions": { "A": { "enum": ["y", "x"] } } }`,
};
const messages = proto(`package com.acme; import "google/protobuf/timestamp.proto"; import "google/protobuf/any.proto";
  option java_package = "com.acme.x"; option go_package = "acme";
  // A comment.
  enum Level { LOW = 0; HIGH = 2; MIDDLE = 1 [deprecated = true]; reserved 5 to 7; }
  message Order {
    message Line { string name = 2; int32 count = 1; message Part { int32 id = 1; enum Kind { A = 0; } } }
    reserved 20, 11 to 15; reserved "old";
    oneof payment { string card = 7; string cash = 6; }
    repeated Line lines = 3; map<string, Level> levels = 2; optional string note = 4 [json_name = "n", deprecated = true];
    google.protobuf.Timestamp at = 1; google.protobuf.Any more = 5;
  }
  service Orders { rpc Get (Order) returns (stream Order); }`);
const older = {
  schemaType: 'PROTOBUF',
  schema: `syntax = "proto2"; package p; import public "google/protobuf/any.proto"; import "google/protobuf/descriptor.proto";
    extend google.protobuf.FieldOptions { optional int32 g = 5000; }
    message M {
      message N { message O {} } enum E { option allow_alias = true; reserved 9; A = 0; B = 0; }
      option deprecated = true; reserved 50; extensions 100 to max; extend M { optional int32 e = 100; }
      oneof o { int32 x = 5; } oneof p { int32 y = 6; }
      required int32 a = 1 [default = 3, (g) = 1, deprecated = true, json_name = "q"]; optional string b = 2 [default = "x"];
    }
    enum T { X = 0; }
    service S { option deprecated = true; rpc A (M) returns (M) { option deprecated = true; } rpc B (M) returns (M); } service T2 {}`,
};
const small = proto('package p; message M { int32 a = 1; }');

const uses = (name: string, body: object): RegistryRequest[] => [
  [`POST /subjects/${name}/versions`, body],
  [`GET /subjects/${name}/versions/1`],
  [`POST /subjects/${name}`, body],
  [`POST /subjects/${name}-normal/versions?normalize=true`, body],
  [`GET /subjects/${name}-normal/versions/1`],
  [`POST /subjects/${name}-normal`, body],
  [`POST /subjects/${name}-normal?normalize=true`, body],
];

export const types: readonly RegistryRequest[] = [
  ...uses('avro', avro),
  ...uses('json', document),
  ...uses('proto', messages),
  ...uses('older', older).slice(0, 3),
  ...uses('small', small),
  ['GET /subjects/small/versions/1?format=serialized', undefined, why.serialized],
  ['GET /subjects/older/versions/1?format=ignore_extensions'],
  ['GET /subjects/avro/versions/1?format=resolved'],
  ['GET /subjects/avro/versions/1?format=serialized'],
  ['GET /subjects/json/versions/1?format=resolved'],
  ['GET /subjects/small/versions/1/schema'],
  ['GET /subjects/json/versions/1/schema'],
  [
    'POST /subjects/binary/versions',
    { schemaType: 'PROTOBUF', schema: 'CgdkZWZhdWx0EgFwIgwKAU0SBwoBYRgBKAViBnByb3RvMw==' },
  ],
  ['GET /subjects/binary/versions/1'],
  ['POST /subjects/true/versions', json(true)],
  ['POST /subjects/avro/versions', document],
  ['POST /subjects/json/versions', small],
  // Invalid schemas.
  ['POST /subjects/x/versions', { schema: '{' }],
  ['POST /subjects/x/versions', { schema: '{"type":"unknown"}' }],
  ['POST /subjects/x/versions', { schema: '{"type":"record","name":"R"}' }],
  ['POST /subjects/x/versions', record('R', a, a)],
  ['POST /subjects/x/versions', record('R', { name: 'a', type: 'Other' })],
  ['POST /subjects/x/versions', { schema: '["int","int"]' }],
  ['POST /subjects/x/versions', { schemaType: 'JSON', schema: '{' }],
  ['POST /subjects/x/versions', json({ type: 'text' })],
  ['POST /subjects/x/versions', json({ properties: 5 })],
  ['POST /subjects/x/versions', json({ items: { $ref: '#/definitions/a' } })],
  ['POST /subjects/x/versions', json([])],
  ['POST /subjects/x/versions', proto('message {')],
  ['POST /subjects/x/versions', proto('message M { Other a = 1; }')],
  ['POST /subjects/default/versions', record('R', { ...a, default: 'x' })],
  ['POST /subjects/default-normal/versions?normalize=true', record('R', { ...a, default: 'x' })],
  ['POST /subjects/name/versions', record('R', { ...a, name: 'a-b' })],
  ['POST /subjects/union/versions', record('R', { name: 'a', type: ['int', 'null'], default: null })],
  ['POST /subjects/space/versions', record('a-b.R', a)],
  ['POST /subjects/avro?normalize=true', avro],
  ...[
    ['string', null],
    ['double', 'NaN'],
    ['int', 1.5],
    ['int', 3e9],
    ['long', 3e9],
    [{ type: 'array', items: 'int' }, ['x']],
    [{ type: 'map', values: 'int' }, { a: 1 }],
    [{ type: 'enum', name: 'E', symbols: ['A'] }, 'B'],
    [{ type: 'record', name: 'Q', fields: [a] }, {}],
  ].map(
    ([type, value], i) =>
      [`POST /subjects/default-${i}/versions`, record('R', { name: 'a', type, default: value })] as const,
  ),
  ['PUT /config/default', { validateNewSchemas: false }],
  ['POST /subjects/default/versions', record('R', { ...a, default: 'x' })],
  ['POST /subjects/default/versions', json({ type: 'text' })],
];
