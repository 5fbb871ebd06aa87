/** Options that set the properties of clients, readers and formatters: `KEY=VALUE` pairs and files. */
import { readClientProperties } from '@skarab/command-line/client-properties';

/**
 * Returns the properties of a file, overridden by `KEY=VALUE` pairs. A pair without a value sets the empty string.
 *
 * @throws StateError
 */
export function mergedProperties(file: string | undefined, pairs: readonly string[]): Map<string, string> {
  const properties = readClientProperties(file);
  for (const pair of pairs) {
    const [, name = '', value = ''] = /^([^=]*)=?([\s\S]*)$/.exec(pair) ?? [];
    properties.set(name, value);
  }
  return properties;
}

/** Source: the `getBoolProperty` of Kafka's console tools. */
export function isTrue(value: string | undefined): boolean {
  return value?.trim().toLowerCase() === 'true';
}
