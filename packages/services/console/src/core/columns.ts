/** Picks fields out of a record, for the columns of a list or an export. */
import { isRawJSON } from '@skarab/base/json';
import { parseExactJson } from '@skarab/serde';
import type { Field, ShownRecord } from '../api/records.ts';
import { isStructured } from './fields.ts';

/** Up to 12 paths with commas between them, such as `value.items[0].sku,headers.source`. */
export const COLUMNS = /^(key|value|headers)[.[][^,]+(,(key|value|headers)[.[][^,]+){0,11}$/;

function parse(field: Field): unknown {
  try {
    return isStructured(field) ? parseExactJson(field.text) : undefined;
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
    if (Object.prototype.propertyIsEnumerable.call(json, name))
      return valueAt((json as Record<string, unknown>)[name], path.slice(length));
  }
  return undefined;
}

/** Returns for each path a string as it is, any other value as JSON, or null if the record lacks the field. */
export function cellsOf(record: ShownRecord, paths: readonly string[]): (string | null)[] {
  const parsed: { key?: unknown; value?: unknown } = {};
  return paths.map((path) => {
    const [part, ...rest] = path.replace(/\[["']?(.*?)["']?\]/g, '.$1').split('.');
    if (part !== 'key' && part !== 'value')
      return record.headers.findLast(({ name }) => name === rest.join('.'))?.value.text ?? null;
    parsed[part] ??= parse(record[part]);
    const found = valueAt(parsed[part], rest);
    return found === undefined ? null : typeof found === 'string' ? found : JSON.stringify(found);
  });
}
