/**
 * Version 2: records in the formats `avro`, `jsonschema` and `protobuf`. Reading them as `binary` shows their bytes.
 */
import { newTopic, read, type Step, typeOf } from '../step.ts';
import {
  AVRO,
  JSON_SCHEMA,
  PROTOBUF,
  RICH_AVRO,
  RICH_AVRO_VALUE,
  RICH_PROTOBUF,
  RICH_PROTOBUF_VALUE,
} from './samples.ts';

const write = (format: string, body: unknown, topic = format): Step => [
  `POST /topics/${topic}`,
  body,
  { type: typeOf(format) },
];

function inFormat(format: string, schema: string, id: number, value: object): Step[] {
  const records = [{ value }];
  return [
    newTopic(format),
    write(format, { value_schema: schema, records }),
    write(format, { value_schema_id: id, records: [{ value }, { value }] }),
    write(format, { key_schema: schema, value_schema_id: id, records: [{ key: value, value }] }),
    write(format, { records: [{ value: null }] }),
    ...read(format, format, 5),
    ...read(format, 'binary', 5),
    write(format, { records }),
    write(format, { value_schema: schema, records: [{ key: value, value }] }),
    write(format, { value_schema: '{', records }),
    write(format, { value_schema_id: 999, records }),
    write(format, { value_schema: schema, records: [{ value: { name: {} } }] }),
    write(format, { value_schema: schema, records: [{ value: 'text' }] }),
  ];
}

export const schemas: Step[] = [
  ...inFormat('avro', AVRO, 1, { name: 'a', age: { int: 5 } }),
  ...inFormat('jsonschema', JSON_SCHEMA, 2, { name: 'a', age: 1 }),
  ...inFormat('protobuf', PROTOBUF, 3, { name: 'a' }),
  newTopic('rich-avro'),
  write('avro', `{"value_schema":${JSON.stringify(RICH_AVRO)},"records":[{"value":${RICH_AVRO_VALUE}}]}`, 'rich-avro'),
  ...read('rich-avro', 'avro', 1),
  ...read('rich-avro', 'binary', 1),
  newTopic('rich-protobuf'),
  write(
    'protobuf',
    {
      value_schema: RICH_PROTOBUF,
      records: [{ value: RICH_PROTOBUF_VALUE }, { value: {} }, { value: { bigNumber: 5, color: 1 } }],
    },
    'rich-protobuf',
  ),
  ...read('rich-protobuf', 'protobuf', 3),
  ...read('rich-protobuf', 'binary', 3),
  newTopic('simple'),
  write('avro', { key_schema: '"string"', value_schema: '"bytes"', records: [{ key: 'k', value: 'ab' }] }, 'simple'),
  ...read('simple', 'avro', 1),
  ...read('simple', 'binary', 1),
  write('avro', { value_schema: '"int"', records: [{ value: 1 }] }),
  write('avro', { value_schema_id: 1, records: [{ value: { name: 'a', age: null } }] }, 'other-subject'),
  write('jsonschema', { value_schema_id: 2, records: [{ value: {} }] }),
  write('protobuf', { value_schema_id: 3, records: [{ value: { other: 1 } }] }),
  write('avro', { value_schema_id: 1, records: [{ value: { name: 'a', age: null, other: 1 } }] }),
  write('avro', { value_schema_id: 1, records: [{ value: { name: 'a', age: 5 } }] }),
  write('avro', { value_schema_id: 1, records: [{ value: { name: 'a' } }] }),
  ...read('json', 'avro', 1),
  newTopic('nullable'),
  write(
    'avro',
    { key_schema: '["null","string"]', value_schema: '["null","string"]', records: [{ value: null }] },
    'nullable',
  ),
  newTopic('lenient'),
  write('protobuf', { value_schema: PROTOBUF, records: [{ value: { name: 5, age: '5' } }] }, 'lenient'),
  write('protobuf', { key_schema: RICH_PROTOBUF, records: [{ key: { list: [1, true], flag: 'true' } }] }, 'lenient'),
  ...read('lenient', 'protobuf', 2),
  newTopic('order'),
  write(
    'jsonschema',
    '{"key_schema":"{}","records":[{"key":{"z":1,"B":[{"y":1,"x":2}],"10":1,"9":{"name":1,"id":2},"a":1}}]}',
    'order',
  ),
  ...read('order', 'binary', 1),
  write('avro', { value_schema_id: 3, records: [{ value: { name: 'a' } }] }, 'protobuf'),
  write('avro', { value_schema: AVRO, value_schema_id: 1, records: [{ value: { name: 'a', age: null } }] }),
  write('avro', { value_schema_id: 1, records: [{ value: null }] }),
];
