/**
 * Reads the file of client properties that `--command-config` names.
 */

import { readFileSync } from 'node:fs';
import { StateError } from '@skarab/base';
import { allowedProviders, parseProperties, resolveConfigVariables } from '@skarab/config';
import { systemProperties } from '@skarab/security';
import { configProviders } from '../config/config-providers.ts';

/**
 * Returns the properties of a file without resolving their placeholders.
 *
 * @throws StateError if the file cannot be read.
 */
export function readUnresolvedProperties(file: string): ReadonlyMap<string, string> {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    throw new StateError(`cannot read ${file}: ${(error as NodeJS.ErrnoException).code}`);
  }
  return parseProperties(text);
}

/**
 * Returns the properties of a file, or an empty map if `file` is undefined.
 *
 * @throws StateError if the file cannot be read.
 * @throws ConfigError if a configuration provider fails.
 */
export function readClientProperties(file: string | undefined, keepsProviders = false): Map<string, string> {
  if (file === undefined) return new Map();
  const providers = allowedProviders(configProviders(process.env), systemProperties(process.env));
  const properties = resolveConfigVariables(readUnresolvedProperties(file), providers);
  return new Map([...properties].filter(([name]) => keepsProviders || !name.startsWith('config.providers')));
}
