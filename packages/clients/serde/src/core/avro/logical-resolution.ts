/**
 * Converts values between the logical types of a writer and a reader. Avro's own resolution looks only at the raw
 * values. With different decimal scales, it would read 12.50 as 0.1250. It would also read milliseconds as
 * microseconds.
 */
import { type AvroType, logicalNameOf, SchemaError, standardLogicalNameOf } from '@skarab/schemas';
import { isInt, isLong } from './avro-value.ts';
import { type LogicalTypes, logicalTypeOf } from './logical-types.ts';

/**
 * Converts the writer's raw value into the value for the application.
 *
 * @throws SchemaError if the reader's type cannot hold it.
 */
export type Conversion = (raw: unknown) => unknown;

/**
 * Maps each time-related logical type to the point from which it counts, such as the epoch, and to the length of its
 * unit in nanoseconds.
 */
const TIME_UNITS: ReadonlyMap<string, readonly [origin: string, nanos: bigint]> = new Map([
  ['date', ['epoch', 86_400_000_000_000n]],
  ['timestamp-millis', ['epoch', 1_000_000n]],
  ['timestamp-micros', ['epoch', 1000n]],
  ['timestamp-nanos', ['epoch', 1n]],
  ['local-timestamp-millis', ['local epoch', 1_000_000n]],
  ['local-timestamp-micros', ['local epoch', 1000n]],
  ['local-timestamp-nanos', ['local epoch', 1n]],
  ['time-millis', ['midnight', 1_000_000n]],
  ['time-micros', ['midnight', 1000n]],
]);

/**
 * Returns the conversion from the writer's raw value to the reader's value, or undefined if none is needed. If only one
 * side has a logical type, the raw value is assumed to have the meaning of that logical type.
 */
export function conversionOf(writer: AvroType, reader: AvroType, known: LogicalTypes): Conversion | undefined {
  const logical = logicalTypeOf(reader, known);
  const written = meaningOf(writer, known);
  const wanted = meaningOf(reader, known);
  const refuse = (what: string): never => {
    throw new SchemaError(`Cannot read ${what} of the type ${written ?? writer.type} as ${wanted ?? reader.type}`);
  };

  // The bytes of a decimal cannot be read as a string, nor the other way round.
  const isTextAndDecimal = [written, wanted].includes('decimal') && [writer.type, reader.type].includes('string');
  if (isTextAndDecimal) return () => refuse('a value');
  if (written === undefined || wanted === undefined) return logical && ((raw) => logical.fromAvro(raw, reader));
  // Convert with the writer's type, because the scale of a decimal must come from the writer.
  if (written === wanted) return logical && ((raw) => logical.fromAvro(raw, written === 'decimal' ? writer : reader));

  const from = TIME_UNITS.get(written);
  const to = TIME_UNITS.get(wanted);
  if (from === undefined || to === undefined || from[0] !== to[0]) return () => refuse('a value');
  return (raw) => {
    const nanos = BigInt(raw as number | bigint) * from[1];
    const count = nanos / to[1];
    const value = Number.isSafeInteger(Number(count)) ? Number(count) : count;
    if (count * to[1] !== nanos || !(reader.type === 'int' ? isInt(value) : isLong(value))) refuse(`the value ${raw}`);
    return logical === undefined ? value : logical.fromAvro(value, reader);
  };
}

/** Returns the name of the type's logical type. Unknown logical types are ignored, as the specification demands. */
function meaningOf(type: AvroType, known: LogicalTypes): string | undefined {
  return logicalTypeOf(type, known) === undefined ? standardLogicalNameOf(type) : logicalNameOf(type);
}
