import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SchemaError } from '../schema.ts';
import { AvroSchema } from './avro-schema.ts';

/**
 * Each entry has a schema and the result of org.apache.avro.Schema.toString in Avro 1.12.1. The result is omitted if it
 * equals the schema.
 */
const asInJava: readonly (readonly [string, string?])[] = [
  ['"string"'],
  ['{"type":"string"}', '"string"'],
  ['{"type":"string","avro.java.string":"String"}'],
  ['{"type":"int","logicalType":"date"}'],
  ['{"type":"bytes","logicalType":"decimal","scale":2,"precision":9}'],
  ['["null",{"type":"long","logicalType":"timestamp-millis"}]'],
  ['{"type":"array","items":"int","x":1}'],
  ['{"type":"map","values":["null","string"]}'],
  [
    String.raw`{"namespace":"com.acme","name":"Order","type":"record","doc":"An \"order\" é","fields":[{"type":"string","name":"id","doc":"d"},{"name":"n","type":"int","default":5,"order":"descending","aliases":["m"],"z":true,"a":{"b":1.0,"10":1,"2":3}},{"name":"d","type":"double","default":1.0},{"name":"e","type":"double","default":1e10},{"name":"f","type":["null","string"],"default":null}],"aliases":["OldOrder","org.old.Order"],"connect.version":1,"connect.name":"x"}`,
    String.raw`{"type":"record","name":"Order","namespace":"com.acme","doc":"An \"order\" é","fields":[{"name":"id","type":"string","doc":"d"},{"name":"n","type":"int","default":5,"order":"descending","aliases":["m"],"z":true,"a":{"b":1.0,"10":1,"2":3}},{"name":"d","type":"double","default":1.0},{"name":"e","type":"double","default":1.0E10},{"name":"f","type":["null","string"],"default":null}],"connect.version":1,"connect.name":"x","aliases":["OldOrder","org.old.Order"]}`,
  ],
  [
    '{"type":"record","name":"com.acme.Node","fields":[{"name":"next","type":["null","Node"]},{"name":"k","type":{"type":"enum","name":"Kind","symbols":["A","B"],"default":"A","doc":""}},{"name":"k2","type":"com.acme.Kind"},{"name":"h","type":{"type":"fixed","name":"org.other.Hash","size":16,"aliases":["MD5"]}},{"name":"h2","type":"org.other.Hash"}]}',
    '{"type":"record","name":"Node","namespace":"com.acme","fields":[{"name":"next","type":["null","Node"]},{"name":"k","type":{"type":"enum","name":"Kind","doc":"","symbols":["A","B"],"default":"A"}},{"name":"k2","type":"Kind"},{"name":"h","type":{"type":"fixed","name":"Hash","namespace":"org.other","size":16,"aliases":["MD5"]}},{"name":"h2","type":"org.other.Hash"}]}',
  ],
  [
    '{"type":"record","name":"A","fields":[{"name":"b","type":{"type":"record","name":"B","namespace":"x.y","fields":[{"name":"c","type":{"type":"record","name":"C","namespace":"","fields":[{"name":"a","type":"A"}]}}]}}]}',
  ],
  ['{"type":"error","name":"E","fields":[]}'],
  [
    '/* c */ {"type":"record","name":"T","fields":[{"name":"a","type":{"type":"int"},"default":-0}]}',
    '{"type":"record","name":"T","fields":[{"name":"a","type":"int","default":0}]}',
  ],
  [
    String.raw`{"type":"record","name":"T","fields":[{"name":"a","type":"bytes","default":"\u00ff\u0001"},{"name":"x","type":{"type":"fixed","name":"F","size":2,"logicalType":"duration"},"doc":""}]}`,
    String.raw`{"type":"record","name":"T","fields":[{"name":"a","type":"bytes","default":"ÿ\u0001"},{"name":"x","type":{"type":"fixed","name":"F","size":2,"logicalType":"duration"},"doc":""}]}`,
  ],
  [
    '{"type":"enum","name":"S","namespace":"a.b","symbols":["X"],"aliases":["a.b.Q","c.R","T"]}',
    '{"type":"enum","name":"S","namespace":"a.b","symbols":["X"],"aliases":["Q","c.R","T"]}',
  ],
  [
    '{"type":"record","name":"L","fields":[{"name":"v","type":"long","default":9223372036854775807},{"name":"w","type":"float","default":0.1}]}',
  ],
  ['{"type":"string","logicalType":"uuid","doc":"ignored"}', '{"type":"string","logicalType":"uuid"}'],
];

test('the canonical text is that of Java', () => {
  for (const [text, expected = text] of asInJava) {
    const schema = new AvroSchema(text);
    assert.equal(schema.canonicalText(), expected);
    assert.equal(new AvroSchema(expected).canonicalText(), expected);
  }
});

const money =
  '{"type":"record","name":"com.acme.Money","fields":[{"name":"unit","type":{"type":"enum","name":"Unit","symbols":["EUR"]}}]}';
const order =
  '{"type":"record","name":"Order","namespace":"com.acme","fields":[{"name":"price","type":"Money"},{"name":"unit","type":"string"}]}';

test('types of references are used by name, and stay names in the text', () => {
  const schema = new AvroSchema(order, [{ name: 'com.acme.Money', text: money }]);
  assert.equal(schema.canonicalText(), order);
  assert.equal(schema.name, 'com.acme.Order');
  const [price] = schema.root.type === 'record' ? schema.root.fields : [];
  assert.equal(price?.type, schema.types.get('com.acme.Money'));
});

test('the normalized text does not depend on the order of attributes and aliases', () => {
  const [one, other] = [
    '{"type":"fixed","name":"F","size":4,"b":1,"logicalType":"decimal","a":2,"precision":9,"aliases":["Z","Y"],"doc":""}',
    '{"aliases":["Y","Z"],"a":2,"precision":9,"logicalType":"decimal","b":1,"size":4,"name":"F","type":"fixed"}',
  ].map((text) => new AvroSchema(text));
  assert.notEqual(one?.canonicalText(), other?.canonicalText());
  assert.equal(one?.normalizedText(), other?.normalizedText());
  assert.match(
    one!.normalizedText(),
    /"size":4,"logicalType":"decimal","precision":9,"a":2,"b":1,"aliases":\["Y","Z"\]/,
  );
});

test('rejects invalid schemas with a reason', () => {
  const invalid: Readonly<Record<string, RegExp>> = {
    '': /is empty/,
    '{': /unexpected end of text at line 1:2/,
    '{"type":{"type":"string"}}': /No type/,
    '"Unknown"': /Undefined name: "Unknown"/,
    '["int","int"]': /Duplicate in union: int/,
    '["int",["string"]]': /another union/,
    '{"type":"record","name":"R"}': /R has no fields/,
    '{"type":"record","name":"R","fields":[{"name":"a","type":"int"},{"name":"a","type":"int"}]}': /Duplicate field a/,
    '{"type":"record","name":"1R","fields":[]}': /Invalid name: "1R"/,
    '{"type":"enum","name":"E","symbols":["A","A"]}': /Duplicate symbol/,
    '{"type":"enum","name":"E","symbols":["A"],"default":"B"}': /default B is not a symbol/,
    '{"type":"fixed","name":"F","size":-1}': /Invalid size/,
    '[{"type":"fixed","name":"F","size":1},{"type":"array","items":{"type":"fixed","name":"F","size":2}}]':
      /redefine: F/,
  };

  for (const [text, message] of Object.entries(invalid))
    assert.throws(
      () => new AvroSchema(text).validate(),
      (error) => error instanceof SchemaError && message.test(error.message),
      text,
    );

  const deep = `${'{"type":"array","items":'.repeat(600)}"int"${'}'.repeat(600)}`;
  assert.throws(() => new AvroSchema(deep), /deeper than 500/);
});

const recordOf = (name: string, ...types: unknown[]) => ({
  type: 'record',
  name,
  fields: types.map((type, i) => ({ name: `f${i}`, type })),
});
const colour = { type: 'enum', name: 'Colour', symbols: ['RED'] };

test('a type may be defined again in the same way, and a name may come before its definition', () => {
  const expected = new AvroSchema(JSON.stringify(recordOf('a.R', colour, 'Colour'))).canonicalText();
  for (const types of [
    [colour, { ...colour, doc: 'again' }],
    ['Colour', colour],
    ['a.Colour', colour],
  ])
    assert.equal(new AvroSchema(JSON.stringify(recordOf('a.R', ...types))).canonicalText(), expected);
  const references = ['A', 'B'].map((name) => ({ name, text: JSON.stringify(recordOf(name, colour, ['null', name])) }));
  assert.equal(new AvroSchema('["A","B"]', references).canonicalText(), '["A","B"]');
  const mutual = new AvroSchema(JSON.stringify([recordOf('A', ['null', 'B']), recordOf('B', 'A')]));
  assert.deepEqual([...mutual.types.keys()], ['A', 'B']);
  const changed = recordOf('R', recordOf('Inner', 'int'), recordOf('Inner', 'long'));
  assert.throws(() => new AvroSchema(JSON.stringify(changed)), /redefine: Inner/);
});

test('names with other characters are parsed, and refused only for new schemas', () => {
  const field = { type: 'record', name: 'R', fields: [{ name: 'order-id', type: 'int' }] };
  for (const old of [recordOf('shop-db.Value'), field, { ...colour, symbols: ['light red'] }]) {
    const schema = new AvroSchema(JSON.stringify(old));
    assert.throws(() => schema.validate(), /Invalid name/);
  }
});
