/** Converts the column strings of a row to a Connect struct. Schemas and parsers are prepared once per table. */

import { BACKFILL, placeholderBytes, placeholderTest, RECREATED } from '@skarab/connect-plugins/debezium';
import { DataError, type Field, PermanentError, type Schema } from '@skarab/connector';
import type { CaptureConfig } from './capture.ts';
import { idOf } from './capture-filters.ts';
import { isImpliedByDefault, parseColumnDefault } from './column-default.ts';
import { adjustFieldName } from './name-adjustment.ts';
import type { Tuple } from './pgoutput.ts';
import type { TableInfo } from './table-info.ts';
import { stringType } from './types/strings.ts';
import { mapType } from './types/type-map.ts';

export type Row = Record<string, unknown>;

interface ColumnDecoder extends Field {
  /** The column's index in a tuple. */
  readonly index: number;
  readonly isRequired: boolean;
  readonly parse: (text: string) => unknown;
  /** The field value for SQL NULL. It is null unless the column is masked. */
  readonly nullValue: unknown;
  /**
   * The field value to use when the old row omits this column. The old row omits columns that are not in the replica
   * identity.
   */
  readonly omittedValue: unknown;
  readonly unchangedToastValue: unknown;
  /** Whether a consumer can tell `unchangedToastValue` from a real value. */
  readonly hasPlaceholder: boolean;
}

export class RowDecoder {
  readonly fields: readonly Field[];
  /** The tuple indexes of the columns that this decoder reads. */
  readonly indexes: readonly number[];
  /** The tuple indexes of the columns whose type has no placeholder for an unchanged TOAST value. */
  readonly withoutPlaceholder: readonly number[];
  readonly #columns: readonly ColumnDecoder[];
  /** An object with all fields set to null. Copying it is faster in V8 than adding properties one by one. */
  readonly #template: Row;

  /**
   * Prepares a decoder for the key or the value. Key columns are never masked, and their conversion errors are never
   * tolerated.
   *
   * @throws PermanentError if two fields get the same name.
   */
  constructor(table: TableInfo, indexes: readonly number[], part: 'key' | 'value', capture: CaptureConfig) {
    this.#columns = indexes.flatMap((index) => columnDecoder(table, index, part, capture) ?? []);
    this.fields = this.#columns.map(({ name, schema }) => ({ name, schema }));
    this.indexes = this.#columns.map(({ index }) => index);
    this.withoutPlaceholder = this.#columns.flatMap(({ index, hasPlaceholder }) => (hasPlaceholder ? [] : index));
    this.#template = Object.fromEntries(this.fields.map(({ name }) => [name, null]));
    if (Object.keys(this.#template).length < this.fields.length)
      throw new PermanentError(
        `Two columns of ${idOf(table)} get the same name. Exclude one, or set field.name.adjustment.mode=avro_unicode.`,
      );
  }

  /**
   * Decodes a tuple, or returns undefined if a required field would be null. If `isComplete` is false, a null means
   * that the column was omitted.
   *
   * @throws DataError
   */
  decode(tuple: Tuple, isComplete = true): Row | undefined {
    const row = { ...this.#template };
    for (const column of this.#columns) {
      const text = tuple[column.index];
      let value: unknown;
      if (typeof text === 'string') value = column.parse(text);
      else if (text === undefined) value = column.unchangedToastValue;
      else value = isComplete ? column.nullValue : column.omittedValue;
      if (value === null && column.isRequired) return undefined;
      row[column.name] = value;
    }
    return row;
  }

  /** Returns the tuple indexes of the required fields that would be null. */
  violations(tuple: Tuple): number[] {
    const isNull = ({ index, parse, nullValue }: ColumnDecoder): boolean =>
      (typeof tuple[index] === 'string' ? parse(tuple[index]) : tuple[index] === null && nullValue) === null;
    return this.#columns.filter((column) => column.isRequired && isNull(column)).map(({ index }) => index);
  }
}

function columnDecoder(
  table: TableInfo,
  index: number,
  part: 'key' | 'value',
  capture: CaptureConfig,
): ColumnDecoder | undefined {
  const { settings, logger } = capture;
  const column = table.columns[index]!;
  const id = `${idOf(table)}.${column.name}`;
  // A key must keep all its columns, or different rows would share it.
  const type = mapType(column.type, column.modifier, settings) ?? (part === 'key' ? stringType() : undefined);
  if (type === undefined) {
    logger.warn(
      { column: id, type: column.type.name },
      'a column of an unknown type is left out of the value; see include.unknown.datatypes',
    );
    return undefined;
  }

  const effect = part === 'value' ? capture.effectOn(idOf(table), column) : undefined;
  const isUseless = effect?.isMask === true && type.schema.type !== 'string';
  if (isUseless)
    logger.warn({ column: id }, 'only strings can be masked, so this column keeps its values; use column.exclude.list');
  const change = isUseless ? undefined : effect?.change;
  const defaultValue = parseColumnDefault(column, type);
  const backfill = change !== undefined && column.backfill?.startsWith('=') ? 'unknown' : column.backfill;
  const misleads = part === 'value' && backfill !== undefined && !isImpliedByDefault(backfill, type, defaultValue);
  const hints = {
    ...(misleads && { [BACKFILL]: backfill }),
    ...(part === 'value' && column.recreatedAs !== undefined && { [RECREATED]: String(column.recreatedAs) }),
  };

  const schema: Schema = {
    ...type.schema,
    optional: type.schema.optional === true || !column.isRequired,
    ...((effect || Object.keys(hints).length > 0) && {
      parameters: { ...type.schema.parameters, ...effect?.parameters, ...hints },
    }),
    ...(defaultValue !== undefined && { defaultValue }),
  };
  const parse = part === 'key' ? type.parse : tolerant(type.parse, id, capture);
  const changed = (value: unknown): unknown => (change === undefined ? value : change(value));
  const zero = type.absent ?? type.parse(type.zero);
  const setting = settings['unavailable.value.placeholder'];
  const placeholder = type.placeholder?.(placeholderBytes(setting)) ?? zero;

  return {
    name: adjustFieldName(column.name, settings['field.name.adjustment.mode']),
    schema,
    index,
    isRequired: !schema.optional,
    parse: change === undefined ? parse : (text) => change(parse(text)),
    nullValue: changed(null),
    omittedValue: changed(column.isRequired ? (defaultValue ?? zero) : null),
    unchangedToastValue: changed(null) ?? placeholder,
    hasPlaceholder: changed(null) !== null || placeholderTest(setting)(placeholder),
  };
}

/**
 * Wraps a parser to apply `event.converting.failure.handling.mode`. In the mode `warn`, it logs the 1st, 10th, 100th
 * failure and so on.
 */
function tolerant(
  parse: (text: string) => unknown,
  column: string,
  { settings, logger }: CaptureConfig,
): (text: string) => unknown {
  const mode = settings['event.converting.failure.handling.mode'];
  let count = 0;
  return (text) => {
    try {
      return parse(text);
    } catch (error) {
      if (!(error instanceof DataError)) throw error;
      if (mode === 'fail') throw new DataError(`A value of ${column} cannot be converted: ${error.message}`);
      if (mode === 'warn' && Number.isInteger(Math.log10(++count)))
        logger.warn({ column, count }, `a value becomes null: ${error.message}`);
      return null;
    }
  };
}
