/** Debezium's ExtractNewRecordState transform, which flattens a change event to its row. */
import {
  type ConnectRecord,
  DataError,
  defineTransform,
  type Field,
  type Header,
  perSchema,
  type Schema,
  type SettingsOf,
  type StructSchema,
  schemaOf,
  setting,
} from '@skarab/connector';
import { type ChangeEvent, fieldOf, fieldValue, isChangeEvent, requireField, type Struct } from './change-event.ts';

const references = (what: string) =>
  setting.list(`Fields of the event or its source that become ${what}, such as \`op,table,source.ts_ms:changed_at\`.`, {
    default: '',
    check: (list) =>
      list.some((entry) => entry.split(':').length > 2)
        ? 'An entry must be a field, or a field, a colon and a new name'
        : undefined,
  });

const settings = {
  'delete.tombstone.handling.mode': setting.choice(
    'What a delete becomes: nothing, a null value with or without its schema, or the old row with the field `__deleted`. Only `rewrite-with-tombstone` keeps the tombstone after it.',
    ['drop', 'tombstone', 'delete-to-tombstone', 'rewrite', 'rewrite-with-tombstone'],
    { default: 'tombstone' },
  ),
  'route.by.field': setting.string('A column whose value becomes the topic.', { default: '' }),
  'add.fields': references('fields of the row'),
  'add.fields.prefix': setting.string('What precedes the names of added fields.', { default: '__' }),
  'add.headers': references('headers'),
  'add.headers.prefix': setting.string('What precedes the names of added headers.', { default: '__' }),
  'replace.null.with.default': setting.boolean(
    'Whether the modes that rewrite replace a null by the default of its field.',
    { default: true },
  ),
  'drop.fields.header.name': setting.string('A header with an array of fields that are removed.', { default: null }),
  'drop.fields.from.key': setting.boolean('Whether those fields are also removed from the key.', { default: false }),
  'drop.fields.keep.schema.compatible': setting.boolean('Whether only optional fields are removed.', { default: true }),
};
type Settings = SettingsOf<typeof settings>;

/**
 * A field of the change event that is listed in `add.fields` or `add.headers`, and so is copied to the output record.
 */
interface Reference extends Field {
  readonly read: (event: Struct) => unknown;
}

function structOf(field: string): string | undefined {
  if (/^(op|ts_ms|ts_us|ts_ns)$/.test(field)) return undefined;
  return /^(id|total_order|data_collection_order)$/.test(field) ? 'transaction' : 'source';
}

function parseReference(entry: string, prefix: string) {
  const [path, alias] = entry.split(':') as [string, string?];
  const [first, second] = path.split('.') as [string, string?];
  return {
    struct: second === undefined ? structOf(first) : first,
    field: second ?? first,
    name: prefix + (alias ?? (second ? `${first}_${second}` : first)),
  };
}

/**
 * Resolves the entries of `add.fields` or `add.headers` against the envelope's schema. Fields that are not in the
 * schema are skipped.
 */
function resolve(entries: readonly string[], prefix: string, envelope: StructSchema): Reference[] {
  return entries.flatMap((entry) => {
    const { struct, field, name } = parseReference(entry, prefix);
    const inner = struct === undefined ? undefined : fieldOf(requireField(envelope, struct), field);
    const found = inner ?? fieldOf(envelope, field);
    const read = (event: Struct): unknown =>
      (inner ? (event[struct!] as Struct | null)?.[field] : event[field]) ?? null;
    return found === undefined ? [] : { name, schema: { ...found, optional: true, defaultValue: undefined }, read };
  });
}

function planFor(envelope: StructSchema, given: Settings) {
  const row = requireField(envelope, 'after');
  if (row.type !== 'struct') throw new DataError('The field after of a change event must be a struct');

  const rewrites = given['delete.tombstone.handling.mode'].startsWith('rewrite');
  const fields = resolve(given['add.fields'], given['add.fields.prefix'], envelope);
  const added = [...(rewrites ? [{ name: '__deleted', schema: schemaOf.string({ optional: true }) }] : []), ...fields];
  const schema = {
    ...row,
    optional: false,
    fields: [...row.fields, ...added.map(({ name, schema }) => ({ name, schema }))],
  };
  const defaults =
    rewrites && given['replace.null.with.default']
      ? row.fields.filter((field) => field.schema.defaultValue !== undefined)
      : [];

  const extend = (values: Struct, event: Struct): Struct => {
    if (added.length === 0) return values;
    const result = { ...values };
    for (const field of defaults) result[field.name] ??= field.schema.defaultValue;
    if (rewrites) result['__deleted'] = String(event['after'] == null);
    for (const { name, read } of fields) result[name] = read(event);
    return result;
  };
  return { row, schema, extend, headers: resolve(given['add.headers'], given['add.headers.prefix'], envelope) };
}

/** Returns a function that removes the fields listed in the header `drop.fields.header.name`. */
function fieldDropper(given: Settings): (record: ConnectRecord) => ConnectRecord {
  const variants = perSchema(() => new Map<string, StructSchema>());

  const drop = (
    schema: Schema | undefined,
    value: unknown,
    names: readonly unknown[],
  ): [Schema | undefined, unknown] => {
    if (schema?.type !== 'struct' || value == null) return [schema, value];
    const fields = schema.fields.filter(
      (field) => !names.includes(field.name) || (given['drop.fields.keep.schema.compatible'] && !field.schema.optional),
    );
    const known = variants(schema);
    const id = JSON.stringify(fields.map(({ name }) => name));
    if (known.size >= 1000) known.clear();
    if (!known.has(id)) known.set(id, { ...schema, fields });
    return [known.get(id), Object.fromEntries(fields.map(({ name }) => [name, (value as Struct)[name]]))];
  };

  return (record) => {
    const names = record.headers?.find(({ name }) => name === given['drop.fields.header.name'])?.value;
    if (!Array.isArray(names)) return record;
    const [keySchema, key] = given['drop.fields.from.key']
      ? drop(record.keySchema, record.key, names)
      : [record.keySchema, record.key];
    const [valueSchema, value] = drop(record.valueSchema, record.value, names);
    return { ...record, keySchema, key, valueSchema, value };
  };
}

const withHeaders = (record: Pick<ConnectRecord, 'headers'>, added: readonly Header[]): ConnectRecord['headers'] =>
  added.length === 0 ? record.headers : [...(record.headers ?? []), ...added];

export const extractNewRecordState = defineTransform({
  className: 'io.debezium.transforms.ExtractNewRecordState',
  settings,
  create({ settings: given, properties, logger }) {
    for (const name of ['drop.tombstones', 'delete.handling.mode'].filter((each) => each in properties))
      logger.warn(
        { setting: name },
        'as in Debezium 3.7, this setting has no effect; use delete.tombstone.handling.mode',
      );

    const mode = given['delete.tombstone.handling.mode'];
    const planOf = perSchema((envelope: StructSchema) => planFor(envelope, given));
    const dropFields = given['drop.fields.header.name'] ? fieldDropper(given) : (record: ConnectRecord) => record;
    const tombstoneHeaders = given['add.headers']
      .map((entry) => parseReference(entry, given['add.headers.prefix']))
      .flatMap(({ field, name }) => (field === 'op' ? { name, schema: schemaOf.string(), value: 'd' } : []));
    // Remember the last delete, so that its tombstone gets the same added headers. Debezium does this too, because
    // there the two records share one header list.
    let lastDelete: Pick<ConnectRecord, 'key' | 'headers'> | undefined;

    const extract = (record: ChangeEvent): ConnectRecord | null => {
      const event = record.value;
      const plan = planOf(record.valueSchema);
      const isDelete = event['after'] == null;
      const row = (event['after'] ?? event['before']) as Struct | null;
      if (row == null || (isDelete && mode === 'drop')) return null;
      const routed = given['route.by.field'] && String(fieldValue(row, plan.row, given['route.by.field']) ?? '');
      const topic = routed.trim() === '' ? record.topic : routed;
      const headers = withHeaders(
        record,
        plan.headers.map(({ name, schema, read }) => ({ name, schema, value: read(event) })),
      );
      if (isDelete) lastDelete = { key: record.key, headers };
      if (isDelete && !mode.startsWith('rewrite'))
        return { ...record, topic, headers, valueSchema: mode === 'tombstone' ? plan.row : undefined, value: null };
      return { ...record, topic, headers, valueSchema: plan.schema, value: plan.extend(row, event) };
    };

    return (record) => {
      if (record.value == null) {
        const base = lastDelete !== undefined && lastDelete.key === record.key ? lastDelete : record;
        return mode === 'rewrite-with-tombstone' ? { ...record, headers: withHeaders(base, tombstoneHeaders) } : null;
      }
      if (!isChangeEvent(record)) return record;
      const extracted = extract(record);
      return extracted && dropFields(extracted);
    };
  },
});
