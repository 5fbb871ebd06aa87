/** Tags within schemas: `/tags`, the fields of a registration that change them, and `findTags`. */
import { why } from './reasons.ts';
import { a, json, one, proto, type RegistryRequest, record } from './samples.ts';

const entity =
  (entityType: string) =>
  (entityPath: string, ...tags: string[]) => ({ schemaEntity: { entityPath, entityType }, tags });
const [field, type] = [entity('sr_field'), entity('sr_record')];
const pii = [field('R.a', 'PII')];
const wider = record('R', { ...a, type: 'long' });

const versions: readonly RegistryRequest[] = [
  ['POST /subjects/s/versions', one],
  ['POST /subjects/s/versions/1/tags', { tagsToAdd: [field('R.a', 'PII', 'A')] }],
  ['POST /subjects/s/versions/1/tags', { tagsToAdd: [field('.R.a', 'PII'), field('R.a', 'A')] }],
  [
    'POST /subjects/s/versions/latest/tags',
    { tagsToAdd: [field('R.a', 'Z', 'B')], tagsToRemove: [field('R.a', 'PII', 'Z')] },
  ],
  ['POST /subjects/s/versions/2/tags', { tagsToRemove: [field('R.a', 'PII', 'A')], newVersion: 5 }],
  ['POST /subjects/s/versions/latest/tags', { metadata: { properties: { a: '1', 'confluent:version': '77' } } }],
  ['POST /subjects/s/versions/latest/tags', { newVersion: -1 }],
  ['POST /subjects/s/versions/1/tags', {}],
  ['POST /subjects/s/versions/1/tags', { newVersion: 3 }],
  ['POST /subjects/s/versions/1/tags', { newVersion: 30 }],
  ['POST /subjects/s/versions/99/tags', {}],
  ['POST /subjects/s/versions/x/tags', {}],
  ['POST /subjects/none/versions/1/tags', {}],
  ...[field('R.x', 'P'), field('X.a', 'P'), type('R.a', 'P')].flatMap((tags): RegistryRequest[] => [
    ['POST /subjects/s/versions/1/tags', { tagsToAdd: [tags] }],
    ['POST /subjects/s/versions/1/tags', { tagsToRemove: [tags] }],
  ]),
  ['POST /subjects/s/versions/1/tags', { tagsToAdd: [{ tags: ['P'] }] }, why.failure],
  ...['PII', '*', 'X', 'X&findTags=A'].map((tags) => [`GET /subjects/s/versions/2?findTags=${tags}`] as const),
  ['GET /schemas/ids/1?findTags=*'],
  ['GET /schemas/ids/2?findTags=*'],
  ['GET /schemas?findTags=*'],
  ['DELETE /subjects/s/versions/2'],
  ['POST /subjects/s/versions/2/tags', {}],
  ['POST /subjects/s/versions', wider],
  ['POST /subjects/s/versions/1/tags', {}],
  ['PUT /mode/s', { mode: 'READONLY' }],
  ['POST /subjects/s/versions/latest/tags', {}],
  ['PUT /mode/s?force=true', { mode: 'IMPORT' }],
  ['POST /subjects/s/versions/latest/tags', {}],
  ['POST /subjects/s/versions', { ...one, schemaTagsToAdd: pii, id: 50, version: 20 }],
  ['POST /subjects/:.c:k/versions', { ...one, metadata: { tags: { 'R.a': ['M'] } } }],
  ['POST /contexts/.c/subjects/k/versions/1/tags', { tagsToAdd: pii, tagsToRemove: [field('R.a', 'M')] }],
  ['GET /subjects/:.c:k/versions/2?findTags=*'],
];

const registrations: readonly RegistryRequest[] = [
  ['POST /subjects/u/versions', { ...one, schemaTagsToAdd: pii, metadata: { properties: { a: '1' } } }],
  ['POST /subjects/u/versions', { ...one, schemaTagsToAdd: pii }],
  ['POST /subjects/u', { ...one, schemaTagsToAdd: pii }],
  ['POST /subjects/u/versions', { ...one, schemaTagsToAdd: pii, version: 9 }],
  ['POST /subjects/u/versions', { ...one, schemaTagsToAdd: [field('R.x', 'P')] }],
  ['POST /compatibility/subjects/u/versions', { ...one, schemaTagsToAdd: pii }],
  [
    'POST /subjects/u/versions',
    { ...one, propagateSchemaTags: true, schemaTagsToAdd: [type('R', 'T'), field('R.a', 'N')] },
  ],
  ['POST /subjects/u/versions', { ...wider, propagateSchemaTags: true, schemaTagsToRemove: pii }],
  ['POST /subjects/u/versions', { ...record('R'), propagateSchemaTags: true }],
  ['POST /subjects/u/versions', { ...wider, schemaTagsToAdd: pii, schemaTagsToRemove: pii }],
  ['POST /subjects/w/versions', { ...one, propagateSchemaTags: true }],
  ['POST /subjects/w/versions', { ...one, propagateSchemaTags: true }],
  ['POST /subjects/w/versions', { ...wider, propagateSchemaTags: true }],
];

/** Adds tags, finds them, and removes them. */
function uses(subject: string, schema: object, tagsToAdd: readonly object[]): RegistryRequest[] {
  const path = `/subjects/${subject}/versions`;
  return [
    [`POST ${path}`, schema],
    [`GET ${path}/1?findTags=*`],
    [`POST ${path}/1/tags`, { tagsToAdd }],
    [`GET ${path}/2?findTags=*`],
    [`POST ${path}/2/tags`, { tagsToRemove: tagsToAdd }],
  ];
}

const tagged = { 'confluent:tags': ['OLD'] };
const inner = (name: string) => ({ type: 'record', name, fields: [a] });
const avro = record(
  'com.acme.Order',
  { name: 'id', type: 'string', ...tagged, doc: 'd' },
  { name: 'lines', type: { type: 'array', items: inner('Line') } },
  { name: 'notes', type: ['null', { type: 'map', values: inner('Note') }] },
);

const object = (properties: object) => ({ type: 'object', properties });
const text = { type: 'string' };
const document = json({
  ...object({
    id: { ...text, ...tagged, title: 't' },
    'x.y': text,
    inner: object({ b: text }),
    lines: { type: 'array', items: object({ c: text }) },
    either: { oneOf: [{ type: 'null' }, object({ d: text })] },
    used: { $ref: '#/definitions/D' },
  }),
  definitions: { D: object({ e: text }) },
});

const messages = proto(`package a.b; import "confluent/meta.proto";
  message M {
    option (confluent.message_meta).tags = "OLD"; option deprecated = true;
    string a = 1; int32 b = 2 [deprecated = true, json_name = "x"]; oneof o { string c = 3; string d = 4; } map<string, string> m = 5;
    string e = 6 [(confluent.field_meta) = { tags: ["OLD"], doc: "d", params: [{ key: "k", value: "v" }, { key: "j", value: "w" }] }];
    string f = 7 [(confluent.field_meta).doc = "f"];
    message N { string g = 1; }
  }`);

const fields = (...paths: string[]) => paths.map((path) => field(path, 'PII', 'KEY'));

export const tags: readonly RegistryRequest[] = [
  ...versions,
  ...registrations,
  ...uses('avro', avro, [...fields('com.acme.Order.id', 'Line.a', 'com.acme.Note.a'), type('com.acme.Line', 'T')]),
  [
    'POST /subjects/outer/versions',
    {
      ...record('Outer', { name: 'o', type: 'com.acme.Order' }),
      references: [{ name: 'com.acme.Order', subject: 'avro', version: 2 }],
    },
  ],
  ['GET /subjects/outer/versions/1?findTags=OLD'],
  ['POST /subjects/outer/versions/1/tags', { tagsToAdd: fields('Outer.o') }],
  ['POST /subjects/outer/versions/1/tags', { tagsToAdd: fields('com.acme.Order.id') }],
  ...uses('json', document, [
    ...fields(
      'object.id',
      'object.x.y',
      'object.inner',
      'object.inner.object.b',
      'object.lines.array.object.c',
      'object.used',
    ),
    ...fields('object.either.oneof.1.object.d', 'object.definitions.D.object.e'),
    ...['object', 'object.lines.array.object', 'object.definitions.D.object'].map((path) => type(path, 'T')),
  ]),
  ['POST /subjects/json/versions/1/tags', { tagsToAdd: fields('object.used.object.e') }],
  ...uses('proto', messages, [
    ...fields('M.a', 'M.b', 'M.c', 'M.o.d', 'M.m', 'M.e', 'M.f', 'M.N.g'),
    type('M', 'T'),
    type('M.N', 'T'),
  ]),
  ['POST /subjects/proto/versions/1/tags', { tagsToAdd: fields('a.b.M.a') }],
  ...uses('plain', proto('package p; message M { string a = 1; }'), fields('M.a')),
  ['POST /subjects/plain/versions/1/tags', { tagsToAdd: fields('M.a') }],
  [
    'POST /subjects/plain/versions',
    { ...proto('package p; message M { string a = 1; bool b = 2; }'), propagateSchemaTags: true },
  ],
];
