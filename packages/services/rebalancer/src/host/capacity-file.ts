/** Reads the file that `capacity.config.file` names. */
import { readFileSync } from 'node:fs';
import { ConfigError } from '@skarab/base';
import { text } from '@skarab/config/settings';
import { type Capacities, parseCapacities } from '../core/cluster/capacities.ts';

/**
 * This is not a setting of the library, so that the author of a Kubernetes resource cannot name the operator's files.
 */
export const capacitySettings = {
  /**
   * A capacity file of Cruise Control, with the disk sizes and network capacities of single brokers. It overrides
   * `network.inbound.capacity.bytes.per.second` and `network.outbound.capacity.bytes.per.second`.
   */
  capacityFile: text('capacity.config.file', ''),
};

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
    throw new ConfigError('capacity.config.file', path, `the file cannot be read: ${(error as Error).message}`);
  }
  return parseCapacities(json, path);
}
