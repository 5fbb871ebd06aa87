/**
 * Checks whether a node's log directories are formatted, and formats them. By default, they are formatted for a
 * single-node cluster.
 *
 * The commands `format`, `broker` and `dev` use this file. The storage tool does not, because it takes Kafka's options.
 */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { randomUuid, StateError, systemRandom } from '@skarab/base';
import { type BrokerConfig, parseProperties } from '@skarab/config';
import type { FormatDirectories } from '@skarab/kafka-tools';
import { type FormatArguments, formatRequest } from '@skarab/kafka-tools/format-request';

const newId = (): string => randomUuid(systemRandom.bytes);

/** True if the node's metadata log directory is formatted. */
export function isFormatted(config: BrokerConfig): boolean {
  return existsSync(join(config.metadataLogDir, 'meta.properties'));
}

/**
 * True if one of the node's directories has no `meta.properties`. A directory that cannot be read counts as failed, not
 * as unformatted.
 */
export function hasUnformattedDirectory({ metadataLogDir, logDirs }: BrokerConfig): boolean {
  return [metadataLogDir, ...logDirs].some((directory) => {
    try {
      statSync(join(directory, 'meta.properties'));
      return false;
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === 'ENOENT';
    }
  });
}

/**
 * Returns the ID of the cluster that the metadata log directory was formatted for; undefined if it is not formatted.
 */
export function formattedClusterId(config: BrokerConfig): string | undefined {
  if (!isFormatted(config)) return undefined;
  return parseProperties(readFileSync(join(config.metadataLogDir, 'meta.properties'), 'utf8')).get('cluster.id');
}

/** @throws StateError if the directory is formatted for a cluster other than `wanted`. */
export function checkCluster(config: BrokerConfig, wanted: string | undefined): void {
  const found = formattedClusterId(config);
  if (wanted === undefined || found === undefined || found === wanted) return;
  throw new StateError(
    `log directory ${config.metadataLogDir} belongs to cluster ${found}, not ${wanted}; omit --cluster-id or choose another --log-dir`,
  );
}

/**
 * Formats the directories of a node. The node becomes the only voter of its quorum, unless the configuration or `args`
 * name another quorum.
 */
export async function formatAlone(
  config: BrokerConfig,
  clusterId: string | undefined,
  formatDirectories: FormatDirectories,
  print: (line: string) => void,
  args: Partial<FormatArguments> = {},
): Promise<void> {
  const standalone = config.quorumVoters.size === 0 && config.processRoles.has('controller');
  const wanted = {
    clusterId: clusterId ?? newId(),
    standalone,
    noInitialControllers: !standalone,
    ignoreFormatted: true,
    features: [],
  };
  await formatDirectories(formatRequest(config, { ...wanted, ...args }, newId), print);
}

/** Returns the error for an unformatted directory that the command may not format. */
export function notFormatted(config: BrokerConfig): StateError {
  return new StateError(
    `log directory ${config.metadataLogDir} is not formatted. If this node has run before, do not format it: mount ` +
      'its disk. For a new node, pass --cluster-id, or first run skarab format with the same --config or --log-dir.',
  );
}
