/** Turns the texts of a row into a struct. Everything that depends only on the table is prepared once. */
import { Buffer } from 'node:buffer';
import { DataError, type Field, PermanentError, type Schema } from '@skarab/connector';
import type { Capture } from './capture.ts';
import { defaultOf } from './column-default.ts';
import { adjustFieldName } from './name-adjustment.ts';
import type { Tuple } from './pgoutput.ts';
import { idOf } from './selection.ts';
import type { TableInfo } from './table-info.ts';
import { mapType } from './types/type-map.ts';

export type Row = Record<string, unknown>;

interface ColumnDecoder extends Field {
  /** The place of the column in a tuple. */
  readonly index: number;
  readonly isRequired: boolean;
  readonly parse: (text: string) => unknown;
  /** The value of a NULL, which is not null only under a mask. */
  readonly ofNull: unknown;
  /** The value if an old row lacks the column. */
  readonly ofAbsent: unknown;
  readonly ofUnchanged: unknown;
}

export class RowDecoder {
  readonly fields: readonly Field[];
  /** The places in a tuple that it reads. */
  readonly indexes: readonly number[];
  readonly #columns: readonly ColumnDecoder[];
  /** Copies of one object share their layout, which is faster than adding properties. */
  readonly #template: Row;

  /** A key has no masks, and none of its values may be lost. Errors: `PermanentError` if two fields get the same name. */
  constructor(table: TableInfo, indexes: readonly number[], part: 'key' | 'value', capture: Capture) {
    this.#columns = indexes.flatMap((index) => columnDecoder(table, index, part, capture) ?? []);
    this.fields = this.#columns.map(({ name, schema }) => ({ name, schema }));
    this.indexes = this.#columns.map(({ index }) => index);
    this.#template = Object.fromEntries(this.fields.map(({ name }) => [name, null]));
    if (Object.keys(this.#template).length < this.fields.length)
      throw new PermanentError(
        `Two columns of ${idOf(table)} get the same name. Exclude one, or set field.name.adjustment.mode=avro_unicode.`,
      );
  }

  /** Returns undefined if a field that is required would be null. In a tuple that is not whole, null means absent. Errors: `DataError`. */
  decode(tuple: Tuple, isWhole = true): Row | undefined {
    const row = { ...this.#template };
    for (const column of this.#columns) {
      const text = tuple[column.index];
      let value: unknown;
      if (typeof text === 'string') value = column.parse(text);
      else if (text === undefined) value = column.ofUnchanged;
      else value = isWhole ? column.ofNull : column.ofAbsent;
      if (value === null && column.isRequired) return undefined;
      row[column.name] = value;
    }
    return row;
  }
}

function columnDecoder(
  table: TableInfo,
  index: number,
  part: 'key' | 'value',
  capture: Capture,
): ColumnDecoder | undefined {
  const { settings, logger } = capture;
  const column = table.columns[index]!;
  const id = `${idOf(table)}.${column.name}`;
  const type = mapType(column.type, column.modifier, settings);
  if (type === undefined) {
    logger.warn(
      { column: id, type: column.type.name },
      `a column of an unknown type is left out of the ${part}; see include.unknown.datatypes`,
    );
    return undefined;
  }
  const effect = part === 'value' ? capture.effectOn(idOf(table), column) : undefined;
  const isUseless = effect?.isMask === true && type.schema.type !== 'string';
  if (isUseless)
    logger.warn({ column: id }, 'only texts can be masked, so this column keeps its values; use column.exclude.list');
  const change = isUseless ? undefined : effect?.change;
  const defaultValue = defaultOf(column, type);
  const schema: Schema = {
    ...type.schema,
    optional: type.schema.optional === true || !column.isRequired,
    ...(effect && { parameters: { ...type.schema.parameters, ...effect.parameters } }),
    ...(defaultValue !== undefined && { defaultValue }),
  };
  const parse = part === 'key' ? type.parse : tolerant(type.parse, id, capture);
  const changed = (value: unknown): unknown => (change === undefined ? value : change(value));
  const zero = type.absent ?? type.parse(type.zero);
  return {
    name: adjustFieldName(column.name, settings['field.name.adjustment.mode']),
    schema,
    index,
    isRequired: !schema.optional,
    parse: change === undefined ? parse : (text) => change(parse(text)),
    ofNull: changed(null),
    ofAbsent: changed(column.isRequired ? (defaultValue ?? zero) : null),
    ofUnchanged: changed(null) ?? type.placeholder?.(placeholderOf(settings['unavailable.value.placeholder'])) ?? zero,
  };
}

const placeholderOf = (text: string): Buffer =>
  text.startsWith('hex:') ? Buffer.from(text.slice(4), 'hex') : Buffer.from(text);

/** Applies `event.converting.failure.handling.mode`. It warns of the first failure, the tenth, the hundredth and so on. */
function tolerant(
  parse: (text: string) => unknown,
  column: string,
  { settings, logger }: Capture,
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
