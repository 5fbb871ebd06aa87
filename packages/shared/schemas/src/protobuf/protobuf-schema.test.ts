import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SchemaError } from '../schema.ts';
import { ProtobufSchema } from './protobuf-schema.ts';

const canonical = `syntax = "proto3";
package com.acme;

import "google/protobuf/timestamp.proto";
import public "money.proto";

option java_package = "com.acme";
option (file_label) = {
  text: "a\\nb",
  numbers: [
    1,
    -2
  ]
};

message Order {
  reserved 2, 4 to 6, 100 to max;
  reserved "foo", "bar";

  option deprecated = true;

  string id = 1 [
    deprecated = true,
    json_name = "ID"
  ];
  optional int32 count = 3;
  map<string, Item> items = 7;
  repeated google.protobuf.Timestamp at = 8 [packed = false];
  Money price = 12;

  oneof choice {
    Status status = 9;
    .com.acme.Order.Item item = 10;
  }

  message Item {
    Kind kind = 1;
 \x20
    enum Kind {
      X = 0;
    }
  }
  enum Status {
    option allow_alias = true;
    OPEN = 0;
    ALSO = 0;
  }
}
message Empty {}

service Orders {
  rpc Get (Order) returns (stream Order);
  rpc Put (stream Order) returns (Empty) {
    option deprecated = true;
  };
}
`;

const money = {
  name: 'money.proto',
  text: `syntax = "proto3"; package com.acme;
    import "google/protobuf/descriptor.proto";
    message Money { int64 units = 1; }
    message Label { string text = 1; repeated int32 numbers = 2; }
    extend google.protobuf.FileOptions { Label file_label = 50000; }`,
};

test('the canonical text has one layout and no comments', () => {
  const text = canonical.replaceAll('\n', '\n  // comment\n').replaceAll(' = ', '=').replaceAll(';', ' ; /* here\n */');
  assert.equal(new ProtobufSchema(text, [money]).canonicalText(), canonical);
  assert.equal(new ProtobufSchema(canonical, [money]).canonicalText(), canonical);
});

test('the normalized text depends neither on order nor on relative names', () => {
  const one = new ProtobufSchema('syntax="proto3"; package a; message A { B b = 2; int32 n = 1; } message B {}');
  const other = new ProtobufSchema('syntax="proto3"; package a; message A { int32 n = 1; .a.B b = 2; } message B {}');
  assert.notEqual(one.canonicalText(), other.canonicalText());
  assert.equal(one.normalizedText(), other.normalizedText());
});

test('a serialized descriptor is the same schema', () => {
  const schema = new ProtobufSchema(canonical, [money]);
  const again = new ProtobufSchema(schema.serializedText(), [money]);
  assert.equal(again.serializedText(), schema.serializedText());
  assert.equal(again.message('com.acme.Order').field['items']?.fieldKind, 'map');
  const text = again.canonicalText();
  assert.match(text, /map<string, .com.acme.Order.Item> items = 7;/);
  assert(
    text.includes('\noption (com.acme.file_label) = {\n  text: "a\\nb",\n  numbers: [\n    1,\n    -2\n  ]\n};\n'),
  );
  assert.equal(new ProtobufSchema(text, [money]).canonicalText(), text);
});

test('message indexes count the messages of the text', () => {
  const text =
    'syntax="proto3"; package p; message A {} message B { map<string, int32> m = 1; message C { message D {} } }';
  const schema = new ProtobufSchema(text);
  assert.equal(schema.name, 'p.A');
  assert.equal(schema.messageName([1, 0, 0]), 'p.B.C.D');
  assert.deepEqual(schema.messageIndexes('p.B.C.D'), [1, 0, 0]);
  assert.throws(() => schema.messageName([2]), /no message at 2/);
  assert.throws(() => schema.messageIndexes('p.X'), /no message p.X/);
});

test('messages of map fields keep their position if messages follow them, as in the descriptors of protoc', () => {
  const text = `syntax = "proto3";

message A {
  repeated .A.MEntry m = 1;

  message MEntry {
    option map_entry = true;
 \x20
    string key = 1;
    int32 value = 2;
  }
  message B {}
}
`;

  const schema = new ProtobufSchema(new ProtobufSchema(text).serializedText());
  assert.equal(schema.canonicalText(), text);
  assert.deepEqual(schema.messageIndexes('A.B'), [0, 1]);
  assert.equal(schema.message('A').field['m']?.fieldKind, 'map');
});

test('only the field that has declared a map is written as one', () => {
  const text = `syntax = "proto3";
package acme;

message Order {
  map<string, string> log = 1;
  acme.LogEntry last = 2;
}
message LogEntry {}
`;
  assert.equal(new ProtobufSchema(text).canonicalText(), text);
  const again = new ProtobufSchema(new ProtobufSchema(text).serializedText());
  assert.equal(again.canonicalText(), text.replace('acme.L', '.acme.L'));
});

test('groups in a oneof keep the positions of messages', () => {
  const text = `message M { message First {} optional int32 a = 9;
    oneof o { group B = 3 { optional int32 x = 1; } int32 c = 2; group A = 1 {} } message Last {} }`;
  const schema = new ProtobufSchema(text);
  const names = (parsed: ProtobufSchema) => parsed.file.messageType[0]?.nestedType.map(({ name }) => name);
  for (const written of [schema.canonicalText(), schema.normalizedText()])
    assert.deepEqual(names(new ProtobufSchema(written)), ['First', 'B', 'A', 'Last']);
  assert.equal(new ProtobufSchema(schema.canonicalText()).canonicalText(), schema.canonicalText());
});

test('options that were looked up can be parsed again', () => {
  const label = {
    name: 'label.proto',
    text: `syntax = "proto3"; package acme; import "google/protobuf/descriptor.proto";
      extend google.protobuf.FileOptions { string label = 50000; }`,
  };
  const text = `syntax = "proto3"; package com.acme; import "label.proto"; import "google/protobuf/descriptor.proto";
    extend google.protobuf.FileOptions { int32 label = 50001; }
    option (.acme.label) = "it's \u2028 é \\\\ \\n"; message M {}`;
  const written = new ProtobufSchema(new ProtobufSchema(text, [label]).serializedText(), [label]).canonicalText();
  assert.match(written, /^option \(\.acme\.label\) = "it\\'s \u2028 é \\\\ \\n";$/m);
  const again = new ProtobufSchema(written, [label]);
  assert.equal(again.canonicalText(), written);
  assert.equal(again.normalizedText(), new ProtobufSchema(text, [label]).normalizedText());
});

test('values of options may name extensions', () => {
  const text = `edition = "2023"; import "google/protobuf/cpp_features.proto";
    message M { string a = 1 [features = { [pb.cpp]: { string_type: CORD } }]; }`;
  assert.match(new ProtobufSchema(text).normalizedText(), /\[pb\.cpp\]: \{\n {6}string_type: CORD\n {4}\}/);
});

test('large schemas take time in proportion to their size', () => {
  const maps = Array.from({ length: 5000 }, (_, i) => `map<string, int32> f${i} = ${i + 1};`);
  const text = `message M { ${maps.join('\n')} } option (x) = { ${'a: 1 '.repeat(20_000)} };`;
  const start = process.cpuUsage();
  new ProtobufSchema(text).canonicalText();
  const { user } = process.cpuUsage(start);
  assert(user < 1_500_000, `${user} µs`);
});

test('proto2 and editions keep their syntax', () => {
  const texts = [
    `syntax = "proto2";

message M {
  required string a = 1 [default = "x\\n\\"yé"];
  optional bytes c = 3 [default = "\\377"];
  optional int64 b = 2 [default = -5];
  optional double d = 5 [default = inf];

  extensions 100 to 199 [verification = UNVERIFIED];
  extensions 300 to max;

  message First {}
  optional group Result = 4 {
    optional string url = 1;
  }
}
extend M {
  optional group Extra = 101 {
    optional int32 a = 1;
  }
}

extend M {
  optional int32 more = 100;
}
`,
    `edition = "2023";

option features.field_presence = IMPLICIT;

message M {
  reserved old;

  string a = 1 [features = {
    field_presence: EXPLICIT
  }];
}
`,
  ];

  for (const text of texts) {
    const schema = new ProtobufSchema(text);
    assert.equal(schema.canonicalText(), text);
    assert.equal(schema.message('M').name, 'M');
  }
});

test('common files need no reference', () => {
  const schema = new ProtobufSchema(`syntax = "proto3";
    import "google/type/datetime.proto"; import "confluent/types/decimal.proto"; import "confluent/meta.proto";
    message A { google.type.DateTime at = 1; confluent.type.Decimal price = 2 [(confluent.field_meta) = { tags: "PII" }]; }`);
  assert.equal(schema.message('A').field['price']?.message?.typeName, 'confluent.type.Decimal');
});

test('rejects invalid schemas with a reason', () => {
  const invalid: Readonly<Record<string, RegExp>> = {
    'syntax = "proto4";': /Unknown syntax "proto4"/,
    'message A {\n  int32 a 1; }': /line 2:11: expected "=", found "1"/,
    'message A { ': /found the end/,
    'message A { int32 a = 0; }': /invalid number 0/,
    'message A { oneof o { repeated int32 a = 1; } }': /without label/,
    'message A { map<double, int32> a = 1; }': /type of map keys: double/,
    'message A { optional B b = 1; }': /"B" is not defined/,
    'import "missing.proto"; message A { optional B b = 1; }': /imports "missing.proto", which is missing/,
    'message A { repeated map<int32, int32> a = 1; }': /a map without label/,
    'package a; package b;': /two packages/,
    '/* unfinished': /Syntax error/,
    'message A { int32 a = 08; }': /Invalid octal number: 08/,
    'option java_package = "\\UFFFFFFFF";': /Invalid character/,
    'enum E { A = 3000000000; }': /an integer of 32 bits/,
    AAAA: /neither the text/,
  };

  for (const [text, message] of Object.entries(invalid))
    assert.throws(
      () => new ProtobufSchema(text).serializedText(),
      (error) => error instanceof SchemaError && message.test(error.message),
      text,
    );
  assert.throws(() => new ProtobufSchema(`${'message A {'.repeat(200)}${'}'.repeat(200)}`), /deeper than 32/);
});

test('the text without extensions has no custom options', () => {
  const schema = new ProtobufSchema(canonical, [money]);
  assert.equal(schema.textWithoutExtensions(), schema.canonicalText().replace(/option \(file_label\)[^;]*;\n/, ''));
  assert.doesNotMatch(new ProtobufSchema(money.text).textWithoutExtensions(), /extend|file_label/);
});

test('a new schema must not declare a name twice, or have a required field in proto3', () => {
  for (const text of [
    'message A {} message A {}',
    'message A {} enum A { X = 0; }',
    'message A { message B {} message B {} }',
    'service S {} service S {}',
    'message A { message B { required int32 a = 1; } }',
  ])
    assert.throws(() => new ProtobufSchema(`syntax = "proto3"; ${text}`).validate(), /twice|proto3 forbids/, text);
});

test("links what Confluent's registry stores although protoc refuses it", () => {
  const inner = { name: 'inner.proto', text: 'message Inner {}' };
  const outer = { name: 'outer.proto', text: 'import "inner.proto";' };
  for (const text of [
    'message M { optional int32 a = 1 [deprecated = "true"]; }',
    'option optimize_for = "SPEED"; option java_package = acme; message M { optional int32 a = 1 [default = "5"]; }',
    'message M { option unknown = 1; optional int32 a = 1 [packed = 7]; }',
    'import "gogo.proto"; message M { optional int32 a = 1 [(gogo.nullable) = false]; }',
    'message M { optional google.protobuf.Timestamp a = 1; }',
    'import "outer.proto"; message M { optional Inner a = 1; }',
  ]) {
    const schema = new ProtobufSchema(text, [inner, outer]);
    schema.validate();
    for (const other of [schema.canonicalText(), schema.normalizedText(), schema.serializedText()])
      assert.equal(new ProtobufSchema(other, [inner, outer]).message('M').fields[0]?.name, 'a', text);
  }
  const { fields } = new ProtobufSchema('message M { repeated int32 a = 1 [packed = "true"]; }').message('M');
  assert.equal(fields[0]?.proto.options?.packed, true);
});
