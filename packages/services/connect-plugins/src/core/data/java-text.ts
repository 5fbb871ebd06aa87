/** Formats values as Java's `toString` does. */
import { dateToText, doubleToText, shortestFloat } from '@skarab/base/java';
import { type Data, type Schema, WholeFloat } from '@skarab/connector';
import { asBuffer, type Fields, fieldOf, isFields, timeMsOf } from './values.ts';

/**
 * Formats a number as Java does for the given schema type. Without a type, a safe integer is printed without a decimal
 * point.
 */
export function numberText(value: number, type?: Schema['type']): string {
  if (type === 'float32') return doubleToText(shortestFloat(value));
  return type !== 'float64' && Number.isSafeInteger(value) ? String(value) : doubleToText(value);
}

/**
 * Returns a value as StringConverter and the file sink write it. Bytes are printed in base64, where Java prints the
 * address of the array.
 *
 * @example
 * javaText({ schema: schemaOf.struct({ price: schemaOf.float64() }), value: { price: 1 } }); // 'Struct{price=1.0}'
 */
export function javaText({ schema, value }: Data): string {
  if (typeof value === 'string') return value;
  if (value === null || value === undefined) return 'null';
  const timeMs = timeMsOf(schema, value);
  if (timeMs !== undefined) return dateToText(timeMs);
  if (typeof value === 'number') return numberText(value, schema?.type);
  if (value instanceof WholeFloat) return doubleToText(value.value);
  if (value instanceof Uint8Array) return asBuffer(value).toString('base64');
  if (Array.isArray(value)) return `[${elementsOf(schema, value).map(javaText).join(', ')}]`;
  if (!(value instanceof Map) && !isFields(value)) return String(value);
  const entries = entriesOf(schema, value);
  const print = ([key, part]: readonly [Data, Data]): string => `${javaText(key)}=${javaText(part)}`;
  if (schema?.type !== 'struct') return `{${entries.map(print).join(', ')}}`;
  const present = entries.filter(([, part]) => part.value !== null);
  return `Struct{${present.map(print).join(',')}}`;
}

/** Returns the elements of an array, each paired with the array's element schema. */
export function elementsOf(schema: Schema | undefined, array: readonly unknown[]): Data[] {
  const items = schema?.type === 'array' ? schema.items : undefined;
  return array.map((value) => ({ schema: items, value }));
}

/** Returns the keys and values of a struct, a map or an object. Each key and each value is paired with its schema. */
export function entriesOf(schema: Schema | undefined, whole: Map<unknown, unknown> | Fields): [Data, Data][] {
  if (schema?.type === 'struct')
    return schema.fields.map((field) => [
      { value: field.name },
      { schema: field.schema, value: fieldOf(whole as Fields, field.name) },
    ]);
  const map = schema?.type === 'map' ? schema : undefined;
  return (whole instanceof Map ? [...whole] : Object.entries(whole)).map(([key, value]) => [
    { schema: map?.keys, value: key },
    { schema: map?.values, value },
  ]);
}
