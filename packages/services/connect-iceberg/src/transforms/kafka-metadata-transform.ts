/** Adds a record's topic, partition, offset and timestamp to its value. Source: Iceberg's KafkaMetadataTransform. */
import { isFields } from '@skarab/connect-plugins/data';
import {
  DataError,
  defineTransform,
  perSchema,
  type Schema,
  type SinkRecord,
  type StructSchema,
  schemaOf,
  setting,
} from '@skarab/connector';

export const kafkaMetadataTransform = defineTransform({
  className: 'org.apache.iceberg.connect.transforms.KafkaMetadataTransform',
  settings: {
    field_name: setting.string('The name of the struct, or the prefix of the fields.', { default: '_kafka_metadata' }),
    nested: setting.boolean('Whether the fields are in a struct.', { default: false }),
    external_field: setting.list('NAME,VALUE of one more field, such as cluster,east.', {
      default: null,
      check: ({ length }) => (length === 2 ? undefined : 'must be NAME,VALUE'),
    }),
  },
  create({ settings: { field_name: name, nested, external_field: external } }) {
    const prefixed = <Value>(fields: Record<string, Value>) =>
      Object.fromEntries(Object.entries(fields).map(([field, value]) => [`${name}_${field}`, value]));
    const schemas: Record<string, Schema> = {
      topic: schemaOf.string(),
      partition: schemaOf.int32(),
      offset: schemaOf.int64(),
      timestamp: schemaOf.int64({ optional: true }),
      ...(external && { [external[0]!]: schemaOf.string() }),
    };
    const added = schemaOf.struct(nested ? { [name]: schemaOf.struct(schemas) } : prefixed(schemas)).fields;
    const extend = perSchema((schema: StructSchema) => ({ ...schema, fields: [...schema.fields, ...added] }));

    return (record) => {
      const { topic, partition, timestamp, origin, value, valueSchema } = record as Partial<SinkRecord>;
      if (value === null) return record;
      if (!isFields(value) || origin === undefined)
        throw new DataError('KafkaMetadataTransform needs the struct or JSON object of a sink record');

      const long = valueSchema === undefined ? Number : BigInt;
      const fields = {
        topic,
        partition,
        offset: long(origin.offset),
        ...(timestamp !== undefined && { timestamp: long(timestamp) }),
        ...(external && { [external[0]!]: external[1] }),
      };
      return {
        ...record,
        valueSchema: valueSchema && extend(valueSchema as StructSchema),
        value: { ...value, ...(nested ? { [name]: fields } : prefixed(fields)) },
      };
    };
  },
});
