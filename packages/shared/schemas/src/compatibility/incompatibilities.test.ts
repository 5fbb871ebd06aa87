import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parseSchema } from '../parse-schema.ts';
import { ProtobufSchema } from '../protobuf/protobuf-schema.ts';
import type { NamedSchema, ParsedSchema, SchemaType } from '../schema.ts';
import { incompatibilities } from './incompatibilities.ts';
import { isAcceptedByConfluent, verdictOn } from './verdict.ts';

interface Change {
  /** The strictest level that accepts the change: NONE, BACKWARD, FORWARD or FULL. */
  readonly level: string;
  readonly reason: string;
  readonly old: ParsedSchema;
  readonly new: ParsedSchema;
}

/**
 * Reads blocks such as
 *
 *     BACKWARD an int is promoted to a long
 *     reference NAME TEXT
 *     old "int"
 *     new "long"
 */
function readChanges(type: SchemaType, file: string): readonly Change[] {
  const blocks = readFileSync(new URL(`testdata/${file}`, import.meta.url), 'utf8')
    .trim()
    .split(/\n\n+/);
  return blocks.map((block) => {
    const [title = '', ...lines] = block.split('\n');
    const textsOf = (word: string): string[] =>
      lines.filter((line) => line.startsWith(`${word} `)).map((line) => line.slice(word.length + 1));
    const namedIn = (text: string): NamedSchema => {
      const [name = ''] = text.split(' ', 1);
      return { name, text: text.slice(name.length + 1) };
    };
    const parse = (word: string): ParsedSchema =>
      parseSchema(type, textsOf(word)[0]!, [...textsOf('reference'), ...textsOf(`${word}-reference`)].map(namedIn));
    const [level = ''] = title.split(' ', 1);
    return { level, reason: title.slice(level.length + 1), old: parse('old'), new: parse('new') };
  });
}

function levelOf(older: ParsedSchema, newer: ParsedSchema): string {
  const isBackward = incompatibilities(newer, older).length === 0;
  const isForward = incompatibilities(older, newer).length === 0;
  if (isBackward) return isForward ? 'FULL' : 'BACKWARD';
  return isForward ? 'FORWARD' : 'NONE';
}

const TABLES = [
  ['AVRO', 'avro.txt'],
  ['JSON', 'json.txt'],
  ['PROTOBUF', 'protobuf.txt'],
] as const;

for (const [type, file] of TABLES)
  test(`${type} changes are accepted by the levels that the table says`, () => {
    const wrong = readChanges(type, file).flatMap(({ level, reason, old, new: newer }) => {
      const actual = levelOf(old, newer);
      return actual === level ? [] : [`${reason}: ${level} expected, ${actual} found`];
    });
    assert.deepEqual(wrong, []);
  });

test('the tables have at least 300 changes between valid schemas, each with a reason', () => {
  const changes = TABLES.flatMap(([type, file]) => readChanges(type, file));
  assert.ok(changes.length >= 300, `${changes.length}`);
  for (const { reason, old, new: newer } of changes) {
    assert.notEqual(reason, '');
    for (const schema of [old, newer]) assert.doesNotThrow(() => schema.validate(), reason);
  }
});

test("the list of Confluent's other verdicts names changes of the tables, with our levels", () => {
  const titles = new Set(
    TABLES.flatMap(([type, file]) => readChanges(type, file).map(({ level, reason }) => `${type} ${level} ${reason}`)),
  );
  const lines = readFileSync(new URL('testdata/confluent.txt', import.meta.url), 'utf8').match(/^[A-Z].*/gm)!;
  assert.deepEqual(
    lines.filter((line) => !titles.has(line.replace(/ \w+/, ''))),
    [],
  );
});

test("Confluent's recorded verdicts are reproduced, and ours become warnings where they are stricter", () => {
  const text = readFileSync(new URL('testdata/confluent.txt', import.meta.url), 'utf8');
  const theirLevels = new Map(
    [...text.matchAll(/^([A-Z]+) (\w+) \w+ (.*)/gm)].map(([, type, level, reason]) => [`${type} ${reason}`, level!]),
  );
  const wrong: string[] = [];

  for (const [type, file] of TABLES.slice(1))
    for (const { level, reason, old, new: newer } of readChanges(type, file)) {
      const theirs = theirLevels.get(`${type} ${reason}`) ?? level;
      if (theirs === 'INVALID' || theirs === 'ERROR') continue;

      for (const [direction, reader, writer] of [
        ['BACKWARD', newer, old],
        ['FORWARD', old, newer],
      ] as const) {
        const [isOurs, isTheirs] = [level, theirs].map((one) => one === 'FULL' || one === direction);
        const { errors, warnings } = verdictOn(reader, writer, { reader: 'reader', writer: 'writer' });
        const isRight = errors.length > 0 === (!isOurs && !isTheirs) && warnings.length > 0 === (!isOurs && isTheirs);
        if (!isRight) wrong.push(`${direction} ${reason}: Confluent ${isTheirs ? 'accepts' : 'refuses'}`);
        else if (isTheirs && !isAcceptedByConfluent(reader, writer))
          wrong.push(`${direction} ${reason}: only we accept`);
      }
    }

  assert.deepEqual(wrong, []);
});

function describeChange(type: SchemaType, older: string, newer: string): readonly string[] {
  const found = incompatibilities(parseSchema(type, newer), parseSchema(type, older), { reader: 'new', writer: 'old' });
  return found.map((one) =>
    [one.type, one.path, one.message, one.detail].filter((part) => part !== undefined).join(' | '),
  );
}

test('messages name the place and both sides', () => {
  const record = (fields: string): string => `{"type":"record","name":"R","fields":[${fields}]}`;
  assert.deepEqual(
    describeChange(
      'AVRO',
      record('{"name":"a","type":["null","string"]}'),
      record('{"name":"a","type":["null","int"]},{"name":"b","type":"int"}'),
    ),
    [
      "MISSING_UNION_BRANCH | /fields/0/type/1 | The new schema is missing a type inside a union field at path '/fields/0/type/1' in the old schema | reader union lacking writer type: STRING",
      "READER_FIELD_MISSING_DEFAULT_VALUE | /fields/1 | The field 'b' at path '/fields/1' in the new schema has no default value and is missing in the old schema | b",
    ],
  );

  assert.deepEqual(
    describeChange('JSON', '{"type":"object"}', '{"properties":{"id":{"type":"string"}},"additionalProperties":false}'),
    [
      "OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL | #/properties/id | The new schema has an open content model and has a property or item at path '#/properties/id' which is missing in the old schema",
      "ADDITIONAL_PROPERTIES_REMOVED | #/additionalProperties | The keyword at path '#/additionalProperties' in the new schema is not present in the old schema",
    ],
  );

  assert.deepEqual(
    describeChange('PROTOBUF', 'message Car { string a = 2; } message Bus {}', 'message Car { int32 a = 2; }'),
    [
      "MESSAGE_REMOVED | #/Bus | The new schema is missing a MESSAGE type at path '#/Bus' in the old schema",
      "FIELD_SCALAR_KIND_CHANGED | #/Car/2 | The kind of a SCALAR field at path '#/Car/2' in the new schema does not match its kind in the old schema",
    ],
  );
  assert.deepEqual(describeChange('JSON', '{"type":"integer","maximum":5}', '{"type":"integer","maximum":4}'), [
    "MAXIMUM_DECREASED | #/maximum | The value at path '#/maximum' in the new schema is less than its value in the old schema",
  ]);
});

test('schemas of different types are incompatible', () => {
  const found = incompatibilities(parseSchema('AVRO', '"string"'), parseSchema('JSON', '{"type":"string"}'));
  assert.deepEqual(
    found.map(({ type }) => type),
    ['SCHEMA_TYPE_CHANGED'],
  );
});

test('deeply nested schemas are compared to the end', () => {
  const nested = (depth: number, type: string): string =>
    depth === 0 ? `{"type":"${type}"}` : `{"items":${nested(depth - 1, type)}}`;
  const found = incompatibilities(parseSchema('JSON', nested(900, 'string')), parseSchema('JSON', nested(900, 'null')));
  assert.deepEqual(
    found.map(({ type, path }) => [type, path]),
    [['TYPE_CHANGED', `#${'/items'.repeat(900)}`]],
  );
});

test('many schemas in oneOf are compared in linear time', () => {
  const choices = (last: string): string => {
    const names = [...Array(1000).keys()].map((index) => `{"required":["a${index}"]}`);
    return `{"oneOf":[${names.join()},{"type":"${last}"}]}`;
  };
  const found = incompatibilities(parseSchema('JSON', choices('number')), parseSchema('JSON', choices('integer')));
  assert.deepEqual(found, []);
});

test('schemas that would take minutes to compare are refused', () => {
  const union = (from: number): string =>
    JSON.stringify([...Array(2000).keys()].map((index) => ({ type: 'fixed', name: `F${index + from}`, size: 1 })));
  const patterns = (from: number): string =>
    JSON.stringify({
      patternProperties: Object.fromEntries([...Array(1000).keys()].map((index) => [`^a${index + from}.*b$`, {}])),
    });
  for (const [type, text] of [
    ['AVRO', union],
    ['JSON', patterns],
  ] as const) {
    const [found] = incompatibilities(parseSchema(type, text(1)), parseSchema(type, text(0)));
    assert.equal(found?.type, 'TOO_COMPLEX');
  }
});

test('a oneof with many fields is compared in linear time', () => {
  const fields = [...Array(10_000).keys()].map((index) => `int32 f${index} = ${index + 1};`);
  const writer = parseSchema('PROTOBUF', `message M { oneof o { ${fields.join(' ')} } }`);
  assert.deepEqual(incompatibilities(parseSchema('PROTOBUF', 'message M {}'), writer), []);
});

test('a serialized Protobuf descriptor is compatible with its text', () => {
  const text = `package shop; import "google/protobuf/timestamp.proto";
    message Order { Item first = 1; map<string, Item> items = 2; oneof o { google.protobuf.Timestamp at = 3; bool never = 4; } message Item { int32 id = 1; } }`;
  const schema = new ProtobufSchema(text);
  assert.equal(levelOf(schema, new ProtobufSchema(schema.serializedText())), 'FULL');
});

test('a change beside an unchanged recursive part of a JSON Schema is compared alone', () => {
  const ref = (name: string) => ({ $ref: `#/definitions/${name}` });
  const many = (name: string) => ({ oneOf: [ref(name), { type: 'array', items: ref(name) }] });
  const kinds = ['page', 'panel', 'menu'];

  const schema = (themes: string[], nameType = 'string'): string => {
    const nodes = kinds.map((kind) => [
      kind,
      {
        type: 'object',
        allOf: [ref('base')],
        properties: { [`${kind}Name`]: { type: nameType } },
        additionalProperties: many(kind),
      },
    ]);
    const base = {
      properties: Object.fromEntries(kinds.map((kind) => [kind, many(kind)])),
      additionalProperties: many('page'),
    };
    return JSON.stringify({
      properties: { theme: { enum: themes }, root: ref('page') },
      definitions: { base, ...Object.fromEntries(nodes) },
    });
  };

  assert.deepEqual(describeChange('JSON', schema(['light']), schema(['light', 'dark'])), []);
  assert.notDeepEqual(describeChange('JSON', schema(['light']), schema(['light'], 'integer')), []);
});

test('minContains may be lowered and maxContains raised', () => {
  const list = (limits: object): string => JSON.stringify({ contains: { const: 1 }, ...limits });
  for (const [narrow, wide] of [
    [{ minContains: 3 }, { minContains: 2 }],
    [{ maxContains: 2 }, { maxContains: 3 }],
    [{ maxContains: 2 }, {}],
  ]) {
    assert.deepEqual(describeChange('JSON', list(narrow!), list(wide!)), []);
    assert.equal(describeChange('JSON', list(wide!), list(narrow!)).length, 1);
  }
});
