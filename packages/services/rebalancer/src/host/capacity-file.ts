/** Reads the file that `capacity.config.file` names. */
import { readFileSync } from 'node:fs';
import { ConfigError, messageOf } from '@skarab/base';
import { type Capacities, parseCapacities } from '../core/cluster/capacities.ts';

/**
 * Returns undefined for an empty path.
 *
 * @throws ConfigError if the file is unreadable or invalid.
 */
export function readCapacityFile(path: string): Capacities | undefined {
  if (path === '') return undefined;
  let json: string;
  try {
    json = readFileSync(path, 'utf8');
  } catch (error) {
    throw new ConfigError('capacity.config.file', path, `the file cannot be read: ${messageOf(error)}`);
  }
  return parseCapacities(json, path);
}
