/** Picks fields out of a record, for the columns of a list or an export. */
import { boundedJson } from '@skarab/base';
import { isRawJSON, parseWithSource, rawJSON } from '@skarab/base/json';
import type { Field, ShownRecord } from '../api/records.ts';
import { isStructured } from './fields.ts';

/** Up to 12 paths with commas between them, such as `value.items[0].sku,headers.source`. */
export const COLUMNS = /^(key|value|headers)[.[][^,]+(,(key|value|headers)[.[][^,]+){0,11}$/;

function parse(field: Field): unknown {
  try {
    return isStructured(field) ? parseWithSource(boundedJson(field.text), rawJSON) : undefined;
  } catch {
    return undefined;
  }
}

/** A name may itself contain dots, as after the Flatten SMT. */
function valueAt(json: unknown, path: readonly string[]): unknown {
  if (path.length === 0) return json;
  if (typeof json !== 'object' || json === null || isRawJSON(json)) return undefined;
  for (let length = path.length; length > 0; length--) {
    const name = path.slice(0, length).join('.');
    if (!Object.prototype.propertyIsEnumerable.call(json, name)) continue;
    const found = valueAt((json as Record<string, unknown>)[name], path.slice(length));
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Returns the value at each path, or undefined if the record lacks the field. Numbers keep their spelling. */
export function valuesAt(record: ShownRecord, paths: readonly string[]): unknown[] {
  const parsed: { key?: unknown; value?: unknown } = {};
  return paths.map((path) => {
    const [part, ...rest] = path.replace(/\[["']?(.*?)["']?\]/g, '.$1').split('.');
    if (part !== 'key' && part !== 'value') {
      const header = record.headers.findLast(({ name }) => name === rest.join('.'))?.value;
      return header?.format === 'null' ? null : header?.text;
    }
    parsed[part] ??= parse(record[part]);
    return valueAt(parsed[part], rest);
  });
}

/** Returns a string as it is, any other value as JSON, and null for a field that is missing. */
export const cellText = (value: unknown): string | null =>
  value === undefined ? null : typeof value === 'string' ? value : JSON.stringify(value);
