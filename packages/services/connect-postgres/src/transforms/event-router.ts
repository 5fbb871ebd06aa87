/**
 * Debezium's outbox event router. For each row that is inserted into an outbox table, it emits the event that the row
 * describes.
 */

import { getOrInsert } from '@skarab/base';
import {
  type ConnectRecord,
  type Data,
  DataError,
  defineTransform,
  type Logger,
  LogicalType,
  perSchema,
  type Schema,
  type SettingsOf,
  schemaOf,
  setting,
  stringifyJson,
} from '@skarab/connector';
import { ADJUSTMENT_MODES } from '../core/name-adjustment.ts';
import { renamed } from '../core/patterns.ts';
import { type ChangeEvent, fieldOf, fieldValue, isChangeEvent, requireField, type Struct } from './change-event.ts';
import { expandJson } from './json-payload.ts';

const PLACEMENT = /^([^:]+):\s*(header|envelope|partition)\s*(?::([^:]+))?$/i;

const settings = {
  'table.op.invalid.behavior': setting.choice(
    'Whether an update of the outbox is dropped with a warning or an error in the log, or fails the task.',
    ['warn', 'error', 'fatal'],
    { default: 'warn' },
  ),
  'table.field.event.id': setting.string('The column that becomes the header `id`.', { default: 'id' }),
  'table.field.event.key': setting.string('The column that becomes the key.', { default: 'aggregateid' }),
  'table.field.event.payload': setting.string('The column that becomes the value.', { default: 'payload' }),
  'table.field.event.timestamp': setting.string(
    "The column that becomes the record's timestamp. Default: the time at which the change was read.",
    { default: null },
  ),
  'table.field.event.schema.version': setting.string("The column that becomes the version of the envelope's schema.", {
    default: null,
  }),
  'table.fields.additional.placement': setting.list(
    'Further columns, each as `column:placement` or `column:placement:name`. The placement is header, envelope or partition.',
    {
      default: '',
      check: (list) =>
        list.every((entry) => PLACEMENT.test(entry))
          ? undefined
          : 'Each entry must be a column, a colon, and header, envelope or partition',
    },
  ),
  'table.field.additional.missing': setting.choice(
    'What happens if the table lacks one of those columns.',
    ['error', 'ignore'],
    { default: 'error' },
  ),
  'table.expand.json.payload': setting.boolean(
    'Whether a payload with JSON becomes a struct. If no schema can be inferred, it stays a string.',
    { default: false },
  ),
  'table.json.payload.null.behavior': setting.choice(
    'Whether a null in that JSON is left out or becomes optional bytes.',
    ['ignore', 'optional_bytes'],
    { default: 'ignore' },
  ),
  'table.json.payload.empty.array.behavior': setting.choice(
    'Whether an empty array in that JSON is left out or becomes one of strings.',
    ['ignore', 'optional_string'],
    { default: 'ignore' },
  ),
  'field.name.adjustment.mode': setting.choice(
    'Whether characters that Avro forbids in the names of that JSON are replaced.',
    ADJUSTMENT_MODES,
    { default: 'none' },
  ),
  'route.by.field': setting.string('The column that selects the topic.', { default: 'aggregatetype' }),
  'route.topic.regex': setting.pattern('Matches the value of that column. Without a match, the value is the topic.', {
    default: '(?<routedByValue>.*)',
  }),
  'route.topic.replacement': setting.string('The topic, with the groups of `route.topic.regex`.', {
    // biome-ignore lint/suspicious/noTemplateCurlyInString: this is Java's syntax for a group.
    default: 'outbox.event.${routedByValue}',
  }),
  'route.tombstone.on.empty.payload': setting.boolean('Whether an empty payload becomes a tombstone.', {
    default: false,
  }),
};
type Settings = SettingsOf<typeof settings>;

const UNITS_PER_MS = new Map([
  [LogicalType.timestamp, 1n],
  ['io.debezium.time.Timestamp', 1n],
  ['io.debezium.time.MicroTimestamp', 1000n],
  ['io.debezium.time.NanoTimestamp', 1_000_000n],
]);
const MAX_SCHEMAS = 1000;

/** Routes the events of an outbox table. There is one instance per table schema. */
class Outbox {
  readonly #schema: Schema;
  readonly #given: Settings;
  readonly #logger: Logger;
  readonly #placed: {
    readonly column: string;
    readonly placement: string;
    readonly name: string;
    readonly schema: Schema;
  }[];
  /** Interns schemas, so that equal schemas are the same object and converters can cache by identity. */
  readonly #schemas = new Map<string, Schema>();

  constructor(schema: Schema, given: Settings, logger: Logger) {
    this.#schema = schema;
    this.#given = given;
    this.#logger = logger;
    this.#placed = given['table.fields.additional.placement'].flatMap((entry) => {
      const [, column, placement, name = column] = PLACEMENT.exec(entry)!.map((part) => part?.trim());
      if (given['table.field.additional.missing'] === 'ignore' && fieldOf(schema, column!) === undefined) return [];
      return {
        column: column!,
        placement: placement!.toLowerCase(),
        name: name!,
        schema: requireField(schema, column!),
      };
    });
  }

  route(record: ChangeEvent): ConnectRecord {
    const given = this.#given;
    const row = record.value['after'] as Struct;
    const column = (name: string) => ({
      schema: requireField(this.#schema, name),
      value: fieldValue(row, this.#schema, name),
    });

    const placed = (placement: string) =>
      this.#placed
        .filter((each) => each.placement === placement)
        .map(({ name, column: from }) => ({ name, ...column(from) }));

    const routedBy = column(given['route.by.field']).value;
    if (typeof routedBy !== 'string')
      throw new DataError(`The column ${given['route.by.field']} of an outbox event must be a non-null string`);

    const key = column(given['table.field.event.key']);
    const payload = this.#expanded(column(given['table.field.event.payload']));
    const isEmpty = payload.value === null || (typeof payload.value === 'string' && payload.value.trim() === '');
    const data: Data =
      isEmpty && given['route.tombstone.on.empty.payload']
        ? { value: null }
        : this.#wrapped(payload, placed('envelope'), routedBy, row);

    return {
      ...record,
      topic: renamed(routedBy, given['route.topic.regex'], given['route.topic.replacement']) ?? routedBy,
      partition: (placed('partition').at(-1)?.value ?? undefined) as number | undefined,
      keySchema: key.schema,
      key: key.value,
      valueSchema: data.schema,
      value: data.value,
      timestamp: Number(this.#timestampOf(row) ?? record.value['ts_ms']) || undefined,
      headers: [
        ...(record.headers ?? []),
        { name: 'id', ...column(given['table.field.event.id']) },
        ...placed('header'),
      ],
    };
  }

  #expanded(payload: Data & { schema: Schema }): Data & { schema: Schema } {
    const given = this.#given;
    if (!given['table.expand.json.payload'] || typeof payload.value !== 'string') return payload;
    try {
      const { schema, value } = expandJson(payload.value, given['table.field.event.payload'], {
        keepsNulls: given['table.json.payload.null.behavior'] !== 'ignore',
        keepsEmptyArrays: given['table.json.payload.empty.array.behavior'] !== 'ignore',
        names: given['field.name.adjustment.mode'],
      });
      return { schema: this.#shared(schema), value };
    } catch (error) {
      // Do not log a SyntaxError's message, because it quotes the payload.
      this.#logger.warn(
        {},
        `a payload stays a string: ${error instanceof TypeError ? error.message : 'it is not valid JSON'}`,
      );
      return payload;
    }
  }

  #wrapped(
    payload: Data & { schema: Schema },
    more: readonly { name: string; schema: Schema; value: unknown }[],
    routedBy: string,
    row: Struct,
  ): Data {
    if (more.length === 0) return payload;
    const parts = [{ name: 'payload', ...payload }, ...more];
    const versionColumn = this.#given['table.field.event.schema.version'];
    const version =
      versionColumn === null
        ? undefined
        : ((fieldValue(row, this.#schema, versionColumn) ?? undefined) as number | undefined);

    const name = this.#schema.name?.replace(/[^.]*$/, (last) => `${routedBy}.${last}`) ?? routedBy;
    const fields = parts.map((part) => ({ name: part.name, schema: part.schema }));
    return {
      schema: this.#shared(schemaOf.struct(fields, { name, version })),
      value: Object.fromEntries(parts.map((part) => [part.name, part.value])),
    };
  }

  #shared(schema: Schema): Schema {
    if (this.#schemas.size >= MAX_SCHEMAS) this.#schemas.clear();
    return getOrInsert(this.#schemas, stringifyJson(schema), () => schema);
  }

  #timestampOf(row: Struct): bigint | undefined {
    const name = this.#given['table.field.event.timestamp'];
    if (name === null) return undefined;
    const units = UNITS_PER_MS.get(requireField(this.#schema, name).name ?? '');
    if (units === undefined)
      throw new DataError(`The column ${name} of an outbox event must be a timestamp without time zone`);
    const value = fieldValue(row, this.#schema, name) as bigint | null;
    return value === null ? undefined : value / units;
  }
}

export const eventRouter = defineTransform({
  className: 'io.debezium.transforms.outbox.EventRouter',
  settings,
  create({ settings: given, logger }) {
    const outboxOf = perSchema((envelope) => new Outbox(requireField(envelope, 'after'), given, logger));
    return (record) => {
      if (record.value == null) return null;
      if (!isChangeEvent(record)) return record;
      if (record.value['op'] !== 'u')
        return record.value['after'] == null ? null : outboxOf(record.valueSchema).route(record);
      const behavior = given['table.op.invalid.behavior'];
      if (behavior === 'fatal')
        throw new DataError('A row of the outbox was updated, and table.op.invalid.behavior is fatal');
      logger[behavior]({ topic: record.topic }, 'an update of the outbox is ignored');
      return null;
    };
  },
});
