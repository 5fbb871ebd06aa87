/**
 * Schemas with values, which our serializers and those of confluent-kafka for Python must write as the same bytes.
 *
 * Values that JSON does not have are objects with one member, such as `{ $bytes: '00ff' }`. Values of Protobuf messages
 * are in its JSON format.
 */
import type { SchemaReference } from '@skarab/schemas';

export interface SerdeCase {
  /** Also the topic. */
  readonly name: string;
  readonly type: 'AVRO' | 'JSON' | 'PROTOBUF';
  readonly schema?: string;
  readonly references?: readonly SchemaReference[];
  /** Paths and texts of .proto files; the last one contains the message. */
  readonly files?: readonly (readonly [path: string, text: string])[];
  readonly message?: string;
  /** Names the schema in a header. */
  readonly header?: boolean;
  readonly values: readonly unknown[];
}

const avro = (
  name: string,
  schema: unknown,
  values: readonly unknown[],
  others: Partial<SerdeCase> = {},
): SerdeCase => ({
  name,
  type: 'AVRO',
  schema: JSON.stringify(schema),
  values,
  ...others,
});

const record = (name: string, fields: Readonly<Record<string, unknown>>): object => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
});

const card = record('acme.Card', { number: 'string' });
const cash = record('acme.Cash', { coins: { type: 'array', items: 'int' } });
const decimal = { logicalType: 'decimal', precision: 9, scale: 2 };

const avroCases: readonly SerdeCase[] = [
  avro('boolean', 'boolean', [true, false]),
  avro('int', 'int', [0, -1, 63, 64, 2147483647, -2147483648]),
  avro('long', 'long', [
    0,
    -65,
    4294967296,
    -9007199254740991,
    ...['9007199254740993', '-9223372036854775808', '9223372036854775807'].map(($long) => ({ $long })),
  ]),
  avro('float', 'float', [0.5, -1.25]),
  avro('double', 'double', [0.1, { $float: 'inf' }, 1e300]),
  avro('string', 'string', ['', 'tea', 'Grüße 🍵', 'x'.repeat(3000)]),
  avro('bytes', 'bytes', [{ $bytes: '00ff10' }]),
  avro('fixed', { type: 'fixed', name: 'Hash', size: 4 }, [{ $bytes: '00ff1020' }]),
  avro('enum', { type: 'enum', name: 'Size', symbols: ['S', 'M', 'L'] }, ['S', 'L']),
  avro('array', { type: 'array', items: 'long' }, [[], [1, 2, 3]]),
  avro('map', { type: 'map', values: ['null', 'string'] }, [{}, { a: 'x' }, { b: null, c: 'é' }]),
  avro('union', ['null', 'string', 'int', 'boolean', { type: 'array', items: 'int' }], ['a', 5, true, [1]]),
  avro('record', record('acme.Order', { id: 'string', amount: 'int', note: ['null', 'string'], raw: 'bytes' }), [
    { id: 'a', amount: 1, note: null, raw: { $bytes: '' } },
    { id: 'b', amount: -1, note: 'x', raw: { $bytes: '01' } },
  ]),
  avro(
    'nested',
    record('acme.Basket', {
      one: card,
      more: { type: 'map', values: 'Card' },
      all: { type: 'array', items: 'acme.Card' },
    }),
    [{ one: { number: '1' }, more: { a: { number: '2' } }, all: [{ number: '3' }, { number: '4' }] }],
  ),
  avro('recursive', record('Node', { value: 'int', next: ['null', 'Node'] }), [
    { value: 1, next: { value: 2, next: { value: 3, next: null } } },
  ]),
  avro('tree', record('Tree', { name: 'string', children: { type: 'array', items: 'Tree' } }), [
    {
      name: 'a',
      children: [
        { name: 'b', children: [] },
        { name: 'c', children: [{ name: 'd', children: [] }] },
      ],
    },
  ]),
  avro('union of records', record('acme.Payment', { by: ['null', card, cash] }), [
    { by: { $union: ['acme.Card', { number: '1' }] } },
    { by: { $union: ['acme.Cash', { coins: [1, 2] }] } },
    { by: null },
  ]),
  avro('date', { type: 'int', logicalType: 'date' }, [{ $date: '2026-12-24' }, { $date: '1969-12-31' }]),
  avro('timestamp', { type: 'long', logicalType: 'timestamp-millis' }, [{ $datetime: '2026-12-24T03:16:52.123Z' }]),
  avro('optional timestamp', record('At', { at: ['null', { type: 'long', logicalType: 'timestamp-millis' }] }), [
    { at: { $datetime: '1969-12-31T23:59:59.999Z' } },
    { at: null },
  ]),
  avro('microseconds', { type: 'long', logicalType: 'timestamp-micros' }, [{ $micros: 1_798_000_000_123_456 }]),
  avro('time', { type: 'int', logicalType: 'time-millis' }, [{ $timeMillis: 86_399_999 }]),
  avro(
    'decimal',
    record('Invoiced', { total: { type: 'bytes', ...decimal } }),
    ['12.50', '-0.01', '0.00', '1234567.89'].map(($decimal) => ({ total: { $decimal } })),
  ),
  avro('fixed decimal', { type: 'fixed', name: 'Price', size: 6, ...decimal }, [
    { $decimal: '12.50' },
    { $decimal: '-12.50' },
  ]),
  avro('uuid', { type: 'string', logicalType: 'uuid' }, [{ $uuid: '0123abcd-4567-89ab-cdef-0123456789ab' }]),
  avro(
    'referenced',
    record('acme.Invoice', { by: 'acme.Card', backup: ['null', 'acme.Card'] }),
    [{ by: { number: '1' }, backup: null }],
    {
      references: [{ name: 'acme.Card', subject: 'card', version: 1 }],
    },
  ),
  avro('in a header', record('Marked', { a: 'string' }), [{ a: 'longer' }], { header: true }),
];

const json = (
  name: string,
  schema: object,
  values: readonly unknown[],
  others: Partial<SerdeCase> = {},
): SerdeCase => ({
  name,
  type: 'JSON',
  schema: JSON.stringify(schema),
  values,
  ...others,
});

const jsonCases: readonly SerdeCase[] = [
  json('json object', { $schema: 'http://json-schema.org/draft-07/schema#', type: 'object', required: ['a'] }, [
    { a: 1, b: [true, null, 'Grüße 🍵'], c: { d: -0.5 } },
  ]),
  json('json 2020', { $schema: 'https://json-schema.org/draft/2020-12/schema', prefixItems: [{ type: 'integer' }] }, [
    [1, 'x'],
  ]),
  json(
    'json draft 4',
    { $schema: 'http://json-schema.org/draft-04/schema#', minimum: 0, exclusiveMinimum: true },
    [0.5],
  ),
  json('json recursive', { title: 'Tree', properties: { children: { type: 'array', items: { $ref: '#' } } } }, [
    { children: [{ children: [] }] },
  ]),
  json('json referenced', { type: 'object', properties: { price: { $ref: 'price.json' } } }, [{ price: 5 }], {
    references: [{ name: 'price.json', subject: 'price', version: 1 }],
  }),
  json('json in a header', { type: 'string' }, ['x'], { header: true }),
];

const proto = (name: string, text: string, values: readonly unknown[], others: Partial<SerdeCase> = {}): SerdeCase => ({
  name,
  type: 'PROTOBUF',
  message: 'acme.M',
  values,
  files: [['main.proto', `syntax = "proto3"; package acme; ${text}`]],
  ...others,
});

const wellKnown = ['any', 'duration', 'empty', 'field_mask', 'struct', 'timestamp', 'wrappers']
  .map((name) => `import "google/protobuf/${name}.proto";`)
  .join(' ');

const protobufCases: readonly SerdeCase[] = [
  proto(
    'scalars',
    `message M { double a = 1; float b = 2; int32 c = 3; int64 d = 4; uint32 e = 5; uint64 f = 6; sint32 g = 7; sint64 h = 8;
      fixed32 i = 9; fixed64 j = 10; sfixed32 k = 11; sfixed64 l = 12; bool m = 13; string n = 14; bytes o = 15; }`,
    [
      {},
      { a: 0.1, b: 0.5, c: -1, d: '-9223372036854775808', e: 4294967295, f: '18446744073709551615', g: -1, h: '-1' },
      { i: 1, j: '2', k: -3, l: '-4', m: true, n: 'Grüße 🍵', o: 'AP8=' },
    ],
  ),
  proto(
    'repeated',
    'message M { repeated int32 a = 1; repeated string b = 2; repeated int32 c = 3 [packed = false]; }',
    [{ a: [1, 300, -1], b: ['x', ''], c: [1, 2] }],
  ),
  proto(
    'nested messages',
    'message M { Inner inner = 1; repeated Inner more = 2; message Inner { int32 a = 1; M again = 2; } }',
    [{ inner: { a: 1, again: { inner: {} } }, more: [{}, { a: 2 }] }],
  ),
  proto(
    'inner message',
    'message Other {} message M { message A {} message B { string b = 1; } B b = 1; }',
    [{ b: 'x' }],
    {
      message: 'acme.M.B',
    },
  ),
  proto('second message', 'message Other {} message M { Other other = 1; }', [{ other: {} }]),
  proto('enums', 'enum Size { S = 0; M_ = 1; L = -5; } message M { Size a = 1; repeated Size b = 2; }', [
    { a: 'L', b: ['S', 'M_'] },
  ]),
  proto('oneof', 'message M { oneof one { string a = 1; int32 b = 2; M c = 3; } optional int32 d = 4; }', [
    { a: '' },
    { b: 0 },
    { c: { a: 'x' } },
    { d: 0 },
  ]),
  proto('maps', 'message M { map<string, int32> a = 1; map<int64, M> b = 2; }', [
    { a: { x: 1 } },
    { b: { '-1': { a: { y: 0 } } } },
  ]),
  proto(
    'well-known types',
    `${wellKnown} message M { google.protobuf.Timestamp a = 1; google.protobuf.Duration b = 2;
      google.protobuf.Struct c = 3; google.protobuf.StringValue d = 4; google.protobuf.FieldMask e = 5; google.protobuf.Empty f = 6;
      google.protobuf.Value g = 7; google.protobuf.Int64Value h = 8; google.protobuf.Any i = 9; }`,
    [
      {
        a: '2026-12-24T03:16:52.123456789Z',
        b: '-1.500s',
        c: { x: [1, 'a', null] },
        d: '',
        e: 'a,b',
        f: {},
        g: true,
        h: '5',
      },
    ],
  ),
  proto('proto2', '', [{ a: 'x', b: 0, result: { url: 'u' }, e: 'TWO' }, { a: '' }], {
    files: [
      [
        'main.proto',
        `syntax = "proto2"; package acme; enum E { ONE = 1; TWO = 2; }
        message M { required string a = 1 [default = "é\\n"]; optional int32 b = 2 [default = -5, deprecated = true];
          optional group Result = 3 { optional string url = 1; } optional E e = 4 [default = TWO]; optional double f = 5 [default = 1e-7]; extensions 100 to max; reserved 50, 60 to 70; }`,
      ],
    ],
  }),
  proto('imports', '', [{ price: { cents: '5', unit: { name: 'EUR' } } }], {
    files: [
      ['unit.proto', 'syntax = "proto3"; package acme; message Unit { string name = 1; }'],
      [
        'money.proto',
        'syntax = "proto3"; package acme; import public "unit.proto"; message Money { int64 cents = 1; Unit unit = 2; }',
      ],
      [
        'main.proto',
        'syntax = "proto3"; package acme; import "money.proto"; message M { Money price = 1; Unit unit = 2; }',
      ],
    ],
  }),
  proto('protobuf in a header', 'message Other {} message M { int32 a = 1; }', [{ a: 1 }], { header: true }),
];

export const serdeCases: readonly SerdeCase[] = [...avroCases, ...jsonCases, ...protobufCases];

/** Schemas that the cases refer to, by subject. */
export const referencedSchemas = {
  card: { schema: JSON.stringify(card) },
  price: { schemaType: 'JSON', schema: '{"type":"number"}' },
} as const;
