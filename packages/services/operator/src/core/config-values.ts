/** Converts the free-form configuration maps of nodes, topics, workers and connectors to strings. */
import { InvalidResourceError } from './conditions.ts';
import { isRecord } from './objects.ts';

export type ConfigValues = Readonly<Record<string, unknown>>;

/** Java's Long.MAX_VALUE, which users write for "no limit". JSON parsing rounds it to 2^63. */
const MAX_LONG = '9223372036854775807';

/**
 * Converts configuration values to strings, and lists to comma-separated strings.
 *
 * @throws InvalidResourceError if a value is a nested object.
 * @throws InvalidResourceError if JSON parsing may have rounded a number.
 */
export function toConfigStrings(values: ConfigValues = {}): Record<string, string> {
  const textOf = (name: string, value: unknown): string => {
    if (Array.isArray(value)) return value.map((item) => textOf(name, item)).join();
    if (value === null || isRecord(value))
      throw new InvalidResourceError(`The configuration ${name} must be a string, a number or a boolean.`);
    if (value === 2 ** 63) return MAX_LONG;
    if (Number.isInteger(value) && !Number.isSafeInteger(value))
      throw new InvalidResourceError(
        `The number of the configuration ${name} is too large to be exact. Put it in quotes.`,
      );
    return String(value);
  };
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, textOf(name, value)]));
}
