/**
 * `@skarab/protocol/record-json`: formats the records of Kafka's internal topics and metadata log as JSON, in the same
 * way as Kafka's tools.
 *
 * Fields appear in schema order, and only if they exist in the given version. Source: the generated classes
 * *JsonConverter.
 */
import { Buffer } from 'node:buffer';
import { doubleToText } from '@skarab/base/java';
import { recordFields } from '../generated/record-fields.ts';

/**
 * Returns the JSON of a record, or of one of its structs. `type` is the name of its type, such as `OffsetCommitValue`.
 */
export function recordJson(type: string, record: object, version: number): string {
  const texts: string[] = [];
  for (const { name, min = 0, max = version, default: defaultText, struct, isDouble } of recordFields[type] ?? []) {
    if (version < min || version > max) continue;
    const value = (record as Record<string, unknown>)[name];
    const text = isDouble ? doubleToText(value as number) : valueJson(value, struct, version);
    if (text !== defaultText) texts.push(`"${name}":${text}`);
  }
  return `{${texts.join(',')}}`;
}

function valueJson(value: unknown, struct: string | undefined, version: number): string {
  if (value instanceof Uint8Array) return `"${Buffer.from(value).toString('base64')}"`;
  if (Array.isArray(value)) return `[${value.map((item) => valueJson(item, struct, version)).join(',')}]`;
  if (typeof value === 'bigint') return String(value);
  if (typeof value === 'object' && value !== null) return recordJson(struct!, value, version);
  return JSON.stringify(value);
}
