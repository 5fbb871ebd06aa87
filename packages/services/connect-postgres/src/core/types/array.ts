/** Parses one-dimensional PostgreSQL arrays. */
import { DataError, schemaOf } from '@skarab/connector';
import type { ColumnType } from './column-type.ts';
import { unescaped } from './strings.ts';

function endOfQuotes(text: string, start: number): number {
  let at = start + 1;
  while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1;
  return at;
}

function parseArray(text: string, delimiter: string, parse: (text: string) => unknown): unknown[] {
  // Skip to the opening brace, because explicit bounds such as `[5:6]=` may precede the elements.
  let at = text.indexOf('{') + 1;
  if (text[at] === '{') throw new DataError('An array with several dimensions does not fit the schema of its column');
  const values: unknown[] = [];
  const last = text.length - 1;
  while (at < last) {
    const isQuoted = text[at] === '"';
    const found = isQuoted ? endOfQuotes(text, at) + 1 : text.indexOf(delimiter, at);
    const end = found === -1 ? last : found;
    const element = text.slice(at, end);
    if (isQuoted) values.push(parse(unescaped(element.slice(1, -1))));
    else values.push(element === 'NULL' ? null : parse(element));
    at = end + 1;
  }
  return values;
}

/** Returns the elements of an array of an enum. It returns none for an array with several dimensions. */
export const labelsIn = (text: string): string[] =>
  /^[^{]*\{\{/.test(text) ? [] : parseArray(text, ',', String).filter((label) => typeof label === 'string');

export function arrayType(element: ColumnType, allowsNulls: boolean, delimiter = ','): ColumnType {
  const { type, name } = element.schema;

  // The value for an unchanged TOAST array. As in Debezium, a numeric array gets one element for each byte of the
  // placeholder.
  const placeholder = (bytes: Buffer): unknown[] => {
    if (type === 'int64') return Array.from(new Int8Array(bytes), BigInt);
    if (/^(int|float)/.test(type)) return [...new Int8Array(bytes)];
    if (element.placeholder !== undefined) return [element.placeholder(bytes)];
    return [type === 'string' && name !== undefined ? String(bytes) : element.parse(element.zero)];
  };

  return {
    schema: schemaOf.array({ ...element.schema, optional: allowsNulls }),
    parse: (text) => {
      const values = parseArray(text, delimiter, element.parse);
      if (!allowsNulls && values.includes(null)) throw new DataError('The schema of this array forbids its null');
      return values;
    },
    zero: '{}',
    placeholder,
  };
}
