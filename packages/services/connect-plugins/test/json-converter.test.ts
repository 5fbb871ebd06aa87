import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { Decimal, type Schema, schemaOf } from '@skarab/connector';
import { envelope } from './comparison/random-data.ts';
import { converterOf, EXACT, HEADER, type Stage, transformOf } from './comparison/run-case.ts';

const JSON_CONVERTER: Stage = ['json.JsonConverter', {}];
const decode = (text: string, stage = JSON_CONVERTER) => converterOf(stage).decode('t', Buffer.from(text));

function recordingLogger() {
  const warnings: unknown[] = [];
  return { warnings, logger: { ...silentLogger, warn: (fields: unknown) => void warnings.push(fields) } };
}

const row = schemaOf.struct({ created: schemaOf.timestamp({ optional: true, defaultValue: 0n }) });

test('JsonConverter replaces null with the default and warns once, unless it is told to keep nulls', () => {
  for (const [replaces, text, expected] of [
    ['true', '{"created":0}', [{ field: 'created' }]],
    ['false', '{"created":null}', []],
  ] as const) {
    const { warnings, logger } = recordingLogger();
    const converter = converterOf(
      ['json.JsonConverter', { 'schemas.enable': 'false', 'replace.null.with.default': replaces }],
      logger,
    );
    assert.equal(converter.encode('t', { schema: row, value: { created: 0n } }), '{"created":0}');
    assert.deepEqual(warnings, []);
    for (const _ of [1, 2]) assert.equal(converter.encode('t', { schema: row, value: { created: null } }), text);
    assert.deepEqual(warnings, expected);
  }
});

test("JsonConverter does not warn of the field that Debezium's records leave to its default", () => {
  const { warnings, logger } = recordingLogger();
  const schema = schemaOf.struct({ snapshot: schemaOf.string({ optional: true, defaultValue: 'false' }) });
  const converter = converterOf(['json.JsonConverter', { 'schemas.enable': 'false' }], logger);
  assert.equal(converter.encode('t', { schema, value: { snapshot: null } }), '{"snapshot":"false"}');
  assert.deepEqual(warnings, []);
});

test('a transform that replaces null with the default warns once', () => {
  for (const name of ['ReplaceField$Value', 'Flatten$Value']) {
    const { warnings, logger } = recordingLogger();
    const transform = transformOf([`transforms.${name}`, {}], logger);
    for (const _ of [1, 2])
      assert.deepEqual(transform({ topic: 't', valueSchema: row, value: {} })!.value, { created: 0n });
    assert.deepEqual(warnings, [{ field: 'created' }]);
  }
});

test('JsonConverter rejects to read a value of the wrong type, which the JVM would change silently', () => {
  const cases = {
    int8: ['300', '"1"'],
    int32: ['1.5', 'true'],
    int64: ['9223372036854775808', '0.5', '1e999999', '1e-199999'],
    double: ['"1"'],
    boolean: ['1'],
    string: ['1', '{}'],
  };
  for (const [type, payloads] of Object.entries(cases))
    for (const payload of payloads)
      assert.throws(() => decode(envelope(`"type":"${type}"`, payload)), { code: 'DATA' }, `${type} ${payload}`);
});

test('JsonConverter rejects to write a value that does not fit its schema, and names the field', () => {
  const cases: [Schema, unknown][] = [
    [schemaOf.int8(), 128],
    [schemaOf.int64(), 1],
    [schemaOf.string(), null],
    [schemaOf.decimal(2), Decimal.parse('1.5').unscaled],
    [schemaOf.map(schemaOf.string(), schemaOf.string()), {}],
    [schemaOf.struct({}), []],
    [schemaOf.array(schemaOf.boolean()), ['x']],
  ];
  for (const [a, value] of cases)
    assert.throws(
      () => converterOf(JSON_CONVERTER).encode('t', { schema: schemaOf.struct({ a }), value: { a: value } }),
      /\(field "a"\)/,
    );
});

test('JsonConverter keeps numbers that the JVM loses: NaN, negative zero, and integers beyond 64 bits', () => {
  const doubles = envelope(
    '"type":"array","items":{"type":"double","optional":false},"optional":false',
    '["NaN","-Infinity",-0.0]',
  );
  for (const text of [doubles, envelope(null, '[123456789012345678901234567890]')])
    assert.equal(String(converterOf(EXACT).encode('t', decode(text))), text);
});

test('equal schemas are the same object until the cache drops them', () => {
  const converter = converterOf(['json.JsonConverter', { 'schemas.cache.size': '2' }]);
  const read = (topic: string, type: string) =>
    converter.decode(topic, Buffer.from(envelope(`"type":"${type}"`, '1'))).schema;
  const first = read('a', 'int8');
  assert.equal(read('a', 'int16')!.type, 'int16');
  for (const topic of ['a', 'a', 'b']) assert.equal(read(topic, 'int8'), first);
  assert.equal(read('c', 'int16')!.type, 'int16');
  assert.equal(read('c', 'int32')!.type, 'int32');
  read('d', 'int64');
  assert.notEqual(read('a', 'int8'), first);
});

test('an envelope with a known schema is still rejected if it has additional properties', () => {
  const converter = converterOf(JSON_CONVERTER);
  converter.decode('t', Buffer.from(envelope('"type":"int8"', '1')));
  assert.throws(() => converter.decode('t', Buffer.from(envelope('"type":"int8"', '1,"more":2'))), /additional fields/);
});

test('deep nesting is an error or stays a string, and never overflows the stack', () => {
  const schema = `${'"type":"array","items":{'.repeat(200)}"type":"int8"${'}'.repeat(200)}`;
  assert.throws(() => decode(envelope(schema, '[]')), /nested/);
  assert.throws(() => decode(envelope(null, '['.repeat(100_000))), /nesting/);
  assert.equal(decode('['.repeat(100_000), HEADER).schema!.type, 'string');
  const circle: unknown[] = [];
  circle.push(circle);
  assert.throws(() => converterOf(JSON_CONVERTER).encode('t', { value: circle }), /nested/);
});

test('SimpleHeaderConverter keeps what the JVM damages: bytes that are not UTF-8, and strings that only resemble a date', () => {
  const converter = converterOf(HEADER);
  assert.deepEqual(converter.decode('t', Buffer.of(0xff, 0)).value, Buffer.of(0xff, 0));
  for (const text of ['555-12-345', '2026-02-30', '12,5', '[1] and more'])
    assert.equal(decode(text, HEADER).value, text);
  assert.equal(converter.encode('t', { schema: schemaOf.date(), value: -1 }), '1969-12-31');
});

test('transforms give valid values where the JVM gives ones that its converters reject', () => {
  const apply = (stage: Stage, valueSchema: Schema, value: unknown) => {
    const record = transformOf(stage)({ topic: 't', valueSchema, value })!;
    return converterOf(['json.JsonConverter', { 'schemas.enable': 'false' }]).encode('t', {
      schema: record.valueSchema,
      value: record.value,
    });
  };
  assert.equal(
    apply(['transforms.MaskField$Value', { fields: 'a' }], schemaOf.struct({ a: schemaOf.decimal(2) }), {
      a: Decimal.parse('1.50'),
    }),
    '{"a":"AA=="}',
  );
  assert.equal(apply(['transforms.Cast$Value', { spec: 'string' }], schemaOf.date(), 1), '"1970-01-02"');
});
