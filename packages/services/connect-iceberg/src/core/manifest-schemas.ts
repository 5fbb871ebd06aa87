/** The Avro schemas of manifests and manifest lists. Source: "Manifests" in the Iceberg table specification. */
import { Buffer } from 'node:buffer';
import { Decimal, PermanentError } from '@skarab/connector';
import { currentSchema, specOf, type TableMetadata } from './metadata.ts';
import { type Partition, resultTypeOf } from './partitioning.ts';
import { compareScalars, encodeScalar, isLong } from './scalars.ts';
import { baseOf, decimalSize, leavesOf, parametersOf, type Scalar } from './types.ts';

const required = (id: number, name: string, type: unknown) => ({ name, type, 'field-id': id });
const optional = (id: number, name: string, type: unknown) => ({
  ...required(id, name, ['null', type]),
  default: null,
});
const record = (name: string, fields: readonly object[]) => ({ type: 'record', name, fields });
const list = (id: number, items: unknown) => ({ type: 'array', items, 'element-id': id });
const map = (id: number, values: string) => ({
  type: 'array',
  logicalType: 'map',
  items: record(`k${id}_v${id + 1}`, [required(id, 'key', 'int'), required(id + 1, 'value', values)]),
});

const SUMMARY = record('r508', [
  required(509, 'contains_null', 'boolean'),
  optional(518, 'contains_nan', 'boolean'),
  optional(510, 'lower_bound', 'bytes'),
  optional(511, 'upper_bound', 'bytes'),
]);

export const MANIFEST_LIST_SCHEMA = JSON.stringify(
  record('manifest_file', [
    required(500, 'manifest_path', 'string'),
    required(501, 'manifest_length', 'long'),
    required(502, 'partition_spec_id', 'int'),
    required(517, 'content', 'int'),
    required(515, 'sequence_number', 'long'),
    required(516, 'min_sequence_number', 'long'),
    required(503, 'added_snapshot_id', 'long'),
    required(504, 'added_files_count', 'int'),
    required(505, 'existing_files_count', 'int'),
    required(506, 'deleted_files_count', 'int'),
    required(512, 'added_rows_count', 'long'),
    required(513, 'existing_rows_count', 'long'),
    required(514, 'deleted_rows_count', 'long'),
    optional(507, 'partitions', list(508, SUMMARY)),
    optional(519, 'key_metadata', 'bytes'),
  ]),
);

function entrySchema(partitionFields: readonly object[]): string {
  const file = record('r2', [
    required(134, 'content', 'int'),
    required(100, 'file_path', 'string'),
    required(101, 'file_format', 'string'),
    required(102, 'partition', record('r102', partitionFields)),
    required(103, 'record_count', 'long'),
    required(104, 'file_size_in_bytes', 'long'),
    optional(108, 'column_sizes', map(117, 'long')),
    optional(109, 'value_counts', map(119, 'long')),
    optional(110, 'null_value_counts', map(121, 'long')),
    optional(137, 'nan_value_counts', map(138, 'long')),
    optional(125, 'lower_bounds', map(126, 'bytes')),
    optional(128, 'upper_bounds', map(129, 'bytes')),
    optional(131, 'key_metadata', 'bytes'),
    optional(132, 'split_offsets', list(133, 'long')),
    optional(135, 'equality_ids', list(136, 'int')),
    optional(140, 'sort_order_id', 'int'),
    optional(143, 'referenced_data_file', 'string'),
  ]);
  return JSON.stringify(
    record('manifest_entry', [
      required(0, 'status', 'int'),
      optional(1, 'snapshot_id', 'long'),
      optional(3, 'sequence_number', 'long'),
      optional(4, 'file_sequence_number', 'long'),
      required(2, 'data_file', file),
    ]),
  );
}

function avroTypeOf(type: string, name: string): unknown {
  const [precision, scale] = parametersOf(type);
  if (baseOf(type) === 'decimal')
    return { type: 'fixed', name, size: decimalSize(precision), logicalType: 'decimal', precision, scale };
  if (baseOf(type) === 'fixed') return { type: 'fixed', name, size: precision };
  if (type === 'uuid') return { type: 'fixed', name, size: 16, logicalType: 'uuid' };
  if (type === 'date') return { type: 'int', logicalType: 'date' };
  if (type === 'time') return { type: 'long', logicalType: 'time-micros' };
  if (type.startsWith('timestamp'))
    return { type: 'long', logicalType: 'timestamp-micros', 'adjust-to-utc': type === 'timestamptz' };
  return type === 'binary' ? 'bytes' : type;
}

const avroName = (name: string): string =>
  name.replace(/^\d/, '_$&').replace(/\W/g, (letter) => `_x${letter.charCodeAt(0).toString(16).toUpperCase()}`);

/** How the manifests of one partition spec represent partitions. */
export class ManifestLayout {
  /** The metadata of the Avro file. */
  readonly header: Readonly<Record<string, string>> & { readonly 'avro.schema': string };
  readonly #fields: readonly { readonly id: number; readonly name: string; readonly type: string }[];

  constructor(table: TableMetadata, specId: number) {
    const { fields } = specOf(table, specId);
    // The current schema may have lost a column of an old spec.
    const schema = [...table.schemas, currentSchema(table)].findLast((one) =>
      fields.every((field) => leavesOf(one.fields).some(({ id }) => id === field['source-id'])),
    );
    if (schema === undefined) throw new PermanentError(`No schema has the columns of the partition spec ${specId}`);

    const types = new Map(leavesOf(schema.fields).map(({ id, type }) => [id, type]));
    this.#fields = fields.map(({ name, transform, 'field-id': id, 'source-id': source }) => ({
      id,
      name: avroName(name),
      type: resultTypeOf(transform, types.get(source)!),
    }));
    this.header = {
      'avro.schema': entrySchema(
        this.#fields.map(({ id, name, type }) => optional(id, name, avroTypeOf(type, `f${id}`))),
      ),
      schema: JSON.stringify(schema),
      'schema-id': String(schema['schema-id']),
      'partition-spec': JSON.stringify(fields),
      'partition-spec-id': String(specId),
    };
  }

  encode(partition: Partition): object {
    const entries = this.#fields.map(({ name, type }, index) => {
      const value = partition[index];
      if (value === null || baseOf(type) !== 'decimal') return [name, value];
      const size = decimalSize(parametersOf(type)[0]);
      return [
        name,
        Buffer.from(
          BigInt.asUintN(8 * size, value as bigint)
            .toString(16)
            .padStart(2 * size, '0'),
          'hex',
        ),
      ];
    });
    return Object.fromEntries(entries);
  }

  decode(encoded: object): Partition {
    return Object.values(encoded).map((value, index) => {
      const { type } = this.#fields[index]!;
      if (value === null) return null;
      if (baseOf(type) === 'decimal') return Decimal.fromBytes(value, 0).unscaled;
      return isLong(type) ? BigInt(value) : value;
    });
  }

  /** Returns the field `partitions` of the manifest list's entry. */
  summarize(partitions: readonly Partition[]): object[] {
    return this.#fields.map(({ type }, index) => {
      const all = partitions.map((partition) => partition[index]);
      const sorted = all
        .filter((value): value is Scalar => value !== null && !Number.isNaN(value))
        .sort(compareScalars);
      const encode = (value: Scalar | undefined) =>
        value === undefined ? null : encodeScalar(type, type === 'long' ? BigInt(value as number) : value);
      return {
        contains_null: all.includes(null),
        contains_nan: all.includes(Number.NaN),
        lower_bound: encode(sorted[0]),
        upper_bound: encode(sorted.at(-1)),
      };
    });
  }
}
