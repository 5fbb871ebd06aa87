/** A captured table with its topic, its schemas and its decoders. */
import { DataError, type StructSchema, schemaOf } from '@skarab/connector';
import type { CaptureConfig } from './capture.ts';
import { idOf } from './capture-filters.ts';
import { envelopeSchema } from './envelope.ts';
import { adjustSchemaName } from './name-adjustment.ts';
import type { Tuple } from './pgoutput.ts';
import { RowDecoder } from './row-decoder.ts';
import type { TableInfo } from './table-info.ts';
import { labelsIn } from './types/array.ts';
import { resolveDomain } from './types/column-type.ts';

export class Table {
  readonly info: TableInfo;
  /** The table's name, as `schema.table`. */
  readonly id: string;
  readonly topic: string;
  readonly isSignalTable: boolean;
  readonly key: RowDecoder;
  readonly value: RowDecoder;
  /** The key schema, or undefined if the table's records have no key. */
  readonly keySchema: StructSchema | undefined;
  readonly envelopeSchema: StructSchema;
  readonly #capture: CaptureConfig;
  readonly #enums: { readonly index: number; readonly labels: Set<string>; readonly isArray: boolean }[];
  /** The latest result of `lenient`, and the columns that it has made optional. */
  #lenient: { readonly table: Table; readonly indexes: ReadonlySet<number> } | undefined;
  #hasWarned = false;

  /**
   * Builds the schemas and decoders.
   *
   * @throws PermanentError if two columns map to the same field name.
   */
  constructor(info: TableInfo, capture: CaptureConfig) {
    const { settings, filters } = capture;
    this.info = info;
    this.#capture = capture;
    this.id = idOf(info);
    this.topic = filters.topicOf(info);
    this.isSignalTable = filters.isSignalTable(info) && settings['signal.enabled.channels'].includes('source');

    const names = info.columns.map(({ name }) => name);
    const chosen = filters.keyColumnsOf(info, names);
    const keyIndexes = (chosen.length > 0 ? chosen : info.key).map((name) => names.indexOf(name));
    const valueIndexes = [...names.keys()].filter((index) => filters.hasColumn(`${this.id}.${names[index]}`));
    this.key = new RowDecoder(info, keyIndexes, 'key', capture);
    this.value = new RowDecoder(info, valueIndexes, 'value', capture);

    const nameOf = (part: string): string =>
      adjustSchemaName(`${this.topic}.${part}`, settings['schema.name.adjustment.mode']);
    this.keySchema =
      this.key.fields.length === 0 ? undefined : schemaOf.struct(this.key.fields, { name: nameOf('Key') });
    this.envelopeSchema = envelopeSchema(
      nameOf('Envelope'),
      schemaOf.struct(this.value.fields, { name: nameOf('Value'), optional: true }),
    );

    this.#enums = info.columns.flatMap((column, index) => {
      const { type } = resolveDomain(column.type, -1);
      const labels = (type.element ?? type).labels;
      return labels === undefined ? [] : { index, labels: new Set(labels), isArray: type.element !== undefined };
    });
  }

  /**
   * Returns a variant of this table in which the columns with these tuple indexes are optional. It is used for a row
   * with a null that the current catalog forbids, such as a change from before `SET NOT NULL`. The other fields stay as
   * they are, so that the schema differs as little as possible.
   */
  lenient(needed: readonly number[]): Table {
    const known = this.#lenient;
    if (known !== undefined && needed.every((index) => known.indexes.has(index))) return known.table;
    const indexes = new Set([...(known?.indexes ?? []), ...needed]);
    const columns = this.info.columns.map((column, index) =>
      indexes.has(index) ? { ...column, isRequired: false, default: null } : column,
    );
    const table = new Table({ ...this.info, columns }, this.#capture);
    table.#hasWarned = this.#hasWarned;
    this.#lenient = { table, indexes };
    return table;
  }

  /**
   * Checks that the old row of a delete has all key columns. If the settings tolerate a missing column, it warns once,
   * and the key field is null.
   *
   * @throws DataError if a key column is missing and the settings do not tolerate that.
   */
  checkOldKey(old: Tuple): void {
    if (this.#hasWarned || this.key.indexes.every((index) => old[index] !== null)) return;
    const problem =
      'The key of a delete is unknown, because the replica identity lacks one of its columns. ' +
      'Set REPLICA IDENTITY FULL, or name the columns of the identity in message.key.columns.';
    const mode = 'event.processing.failure.handling.mode';
    if (this.#capture.settings[mode] === 'fail')
      throw new DataError(
        `${problem} With ${mode}=warn, the deletes that were made before pass with a null in their key.`,
      );
    this.#hasWarned = true;
    this.#capture.logger.warn({ table: this.id }, problem);
  }

  /**
   * Returns true the first time a row contains an enum value that the schema does not list. pgoutput does not announce
   * new enum values, so the caller must then reread the catalog.
   */
  detectNewEnumLabel(tuple: Tuple): boolean {
    for (const { index, labels, isArray } of this.#enums) {
      const text = tuple[index];
      const { size } = labels;
      if (typeof text !== 'string') continue;
      if (isArray) for (const label of labelsIn(text)) labels.add(label);
      else labels.add(text);
      if (labels.size > size) return true;
    }
    return false;
  }
}
