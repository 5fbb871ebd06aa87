/** InsertField adds record metadata (topic, partition, offset, timestamp) or a static string as fields. */
import {
  ConfigError,
  type ConnectRecord,
  DataError,
  type Schema,
  type SinkRecord,
  schemaOf,
  setting,
} from '@skarab/connector';
import type { Entry } from '../core/data/hash-order.ts';
import { keyAndValue } from './key-and-value.ts';
import {
  copier,
  createLayout,
  nullSetting,
  rebuilder,
  requireObject,
  schemaMetadataOf,
  withEntries,
} from './structs.ts';

const PURPOSE = 'field insertion';

const fieldSetting = (content: string) =>
  setting.string(`The name of a field for ${content}. The field is optional, unless the name ends with \`!\`.`, {
    default: null,
  });

function requireOffset(record: ConnectRecord): number {
  const { origin } = record as Partial<SinkRecord>;
  if (origin === undefined)
    throw new DataError(`Only SinkRecord supported for [${PURPOSE}]: a record of a source has no offset yet`);
  return origin.offset;
}

export const insertField = keyAndValue(
  'InsertField',
  {
    'topic.field': fieldSetting('the topic'),
    'partition.field': fieldSetting('the partition'),
    'offset.field': fieldSetting('the offset, which only the records of sinks have'),
    'timestamp.field': fieldSetting('the timestamp'),
    'static.field': fieldSetting('`static.value`'),
    'static.value': setting.string('The string to insert as `static.field`.', { default: null }),
    ...nullSetting,
  },
  (context) => {
    const { settings } = context;
    const sources: [spec: string | null, Schema, (record: ConnectRecord) => string | number | undefined][] = [
      [settings['topic.field'], schemaOf.string(), (record) => record.topic],
      [settings['partition.field'], schemaOf.int32(), (record) => record.partition],
      [settings['offset.field'], schemaOf.int64(), requireOffset],
      [settings['timestamp.field'], schemaOf.timestamp(), (record) => record.timestamp],
      [settings['static.field'], schemaOf.string(), () => settings['static.value']!],
    ];

    const inserted = sources.flatMap(([spec, schema, find]) =>
      spec === null
        ? []
        : [{ name: spec.replace(/[!?]$/, ''), schema: { ...schema, optional: !spec.endsWith('!') }, find }],
    );
    if (inserted.length === 0) throw new ConfigError('topic.field', null, '', 'No field insertion configured');
    if (settings['static.field'] !== null && settings['static.value'] === null)
      throw new ConfigError('static.value', null, `No value specified for static field: ${settings['static.field']}`);

    const columns = inserted.map(({ name, schema, find }) => ({
      name,
      schema,
      read(_: unknown, record: ConnectRecord) {
        const value = find(record) ?? null;
        return value !== null && schema.type === 'int64' ? BigInt(value) : value;
      },
    }));
    const copy = copier(context);
    const rebuild = rebuilder(PURPOSE, (schema) =>
      createLayout([...schema.fields.map(copy), ...columns], schemaMetadataOf(schema)),
    );

    return (data, record) => {
      if (data.value === null) return data;
      if (data.schema !== undefined) return rebuild(data.schema, data.value, record);
      const entries = inserted
        .map(({ name, find }): Entry => [name, find(record)])
        .filter(([, value]) => value !== undefined);
      return { value: withEntries(requireObject(data.value, PURPOSE), entries) };
    };
  },
);
