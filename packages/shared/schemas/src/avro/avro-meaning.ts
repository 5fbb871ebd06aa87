/** Interprets the logical types of Avro. Source: "Logical Types" in the Avro specification 1.12. */
import { type JsonNode, JsonNumber } from '../json/json-text.ts';
import type { AvroType } from './avro-type.ts';

/**
 * The maximum scale of a decimal. The limit is needed because a formatted value has at least as many digits as its
 * scale.
 */
const MAX_SCALE = 10_000;

/** Maps each logical type of the specification to the Avro types that it may annotate. */
const REFINED: ReadonlyMap<string, readonly AvroType['type'][]> = new Map([
  ['decimal', ['bytes', 'fixed']],
  ['big-decimal', ['bytes']],
  ['uuid', ['string', 'fixed']],
  ['duration', ['fixed']],
  ['date', ['int']],
  ['time-millis', ['int']],
  ['time-micros', ['long']],
  ['timestamp-millis', ['long']],
  ['timestamp-micros', ['long']],
  ['timestamp-nanos', ['long']],
  ['local-timestamp-millis', ['long']],
  ['local-timestamp-micros', ['long']],
  ['local-timestamp-nanos', ['long']],
]);

/**
 * Returns the name of the logical type; undefined if there is none, or if the specification says to ignore it because
 * it is invalid.
 */
export function logicalNameOf(type: AvroType): string | undefined {
  const name = type.type === 'union' ? undefined : type.properties.get('logicalType');
  if (typeof name !== 'string' || REFINED.get(name)?.includes(type.type) === false) return undefined;
  if (name === 'uuid' && type.type === 'fixed' && type.size !== 16) return undefined;
  if (name !== 'decimal') return name;
  const { scale, precision } = decimalDigitsOf(type);
  return scale <= Math.min(precision, MAX_SCALE) ? name : undefined;
}

/** Like `logicalNameOf`, but only for the logical types of the specification. */
export function standardLogicalNameOf(type: AvroType): string | undefined {
  const name = logicalNameOf(type);
  return name !== undefined && REFINED.has(name) ? name : undefined;
}

/**
 * Returns a decimal's scale (digits after the point, default 0) and precision (all digits, default Infinity). An
 * invalid attribute gives NaN.
 */
export function decimalDigitsOf(type: AvroType): { readonly scale: number; readonly precision: number } {
  const properties = type.type === 'union' ? undefined : type.properties;
  return {
    scale: countOf(properties?.get('scale'), 0),
    precision: countOf(properties?.get('precision'), Number.POSITIVE_INFINITY),
  };
}

function countOf(node: JsonNode | undefined, fallback: number): number {
  if (node === undefined) return fallback;
  return node instanceof JsonNumber && /^\d+$/.test(node.text) ? Number(node.text) : Number.NaN;
}
