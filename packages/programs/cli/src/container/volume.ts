/** Detects common mistakes in the setup of a container's volume, and explains them to the user. */
import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { StateError } from '@skarab/base';
import type { BrokerConfig } from '@skarab/config';
import { formattedClusterId } from '../commands/prepare-directory.ts';

export const IMAGE_VOLUME = '/var/lib/kafka/data';
export const BITNAMI_VOLUME = '/bitnami/kafka/data';

const nearestExisting = (path: string): string => (existsSync(path) ? path : nearestExisting(dirname(path)));

/**
 * Explains why this process can neither write to a directory nor create it, and how to fix that. Returns undefined if
 * the directory is usable.
 */
export function writeProblem(directory: string): string | undefined {
  const existing = nearestExisting(resolve(directory));
  try {
    accessSync(existing, constants.W_OK);
    return undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EROFS')
      return `${existing} is read-only; mount a writable volume, such as at ${IMAGE_VOLUME}, and name it in KAFKA_LOG_DIRS`;
    const user = `${process.getuid?.()}:${process.getgid?.()}`;
    const owner = statSync(existing).uid;
    const asOwner = owner === 0 ? '' : `run the container as its owner ${owner}, `;
    return `the user ${user} may not write to ${existing}; ${asOwner}run chown -R ${user} on the volume, or set fsGroup in Kubernetes`;
  }
}

/**
 * Checks the container's volume. Only the metadata log directory is checked, because a node keeps running if one of its
 * other log directories fails.
 *
 * @throws StateError
 */
export function checkVolume(config: BrokerConfig, clusterId: string | undefined): void {
  const directory = config.metadataLogDir;
  const problem = writeProblem(directory);
  if (problem !== undefined) throw new StateError(`cannot use the log directory ${directory}: ${problem}`);
  const found = formattedClusterId(config);
  if (clusterId === undefined || found === undefined || found === clusterId) return;
  throw new StateError(
    `log directory ${directory} belongs to cluster ${found}, not ${clusterId}; set CLUSTER_ID=${found}, or mount another volume`,
  );
}
