import os from 'node:os';
import { ConfigError, nodesOnHost } from '@skarab/base';
import type { Environment } from '@skarab/command-line';

/**
 * Returns how many cores this node may keep busy, which is at least one. The variable SKARAB_CORES overrides the number
 * of cores of the machine or container.
 *
 * @throws ConfigError if SKARAB_CORES is not a positive integer.
 */
export function coreShare(env: Environment): number {
  const text = env['SKARAB_CORES'] || String(os.availableParallelism());
  if (!/^[1-9]\d*$/.test(text)) throw new ConfigError('SKARAB_CORES', text, 'expected a number of cores, such as 8');
  return Math.max(1, Math.floor(Number(text) / nodesOnHost()));
}
