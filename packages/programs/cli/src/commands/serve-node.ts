/** Runs a node, or all nodes of a host, until a signal arrives. Reports their state to systemd. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ProgramContext } from '@skarab/command-line';
import { FURTHER_NODES_DIRECTORY } from '@skarab/config';
import { runNode } from '../node/run-node.ts';
import { ServiceManager } from '../systemd/service-manager.ts';
import { hostShape, observabilityAddresses } from './node-options.ts';
import type { ServedNode } from './served-node.ts';

/**
 * Resolves with the exit code.
 *
 * @throws UsageError if an option is invalid.
 * @throws StateError if the nodes of the host cannot run.
 */
export async function serveNode(context: ProgramContext, served: ServedNode): Promise<number> {
  const { env, endRequested, onHangup } = context;
  const { config, logger, loadStartNode, values } = served;
  const shape = hostShape(values);
  if (shape.nodes > 1) return (await import('../host/run-host.ts')).runHost(context, served, shape);
  if ([config.metadataLogDir, ...config.logDirs].some((path) => existsSync(join(path, FURTHER_NODES_DIRECTORY))))
    (await import('../host/left-out-nodes.ts')).checkLeftOutNodes(config, 1, logger);
  const startNode = await loadStartNode();
  const addresses = observabilityAddresses(values);
  return runNode({ config, logger, startNode, endRequested, onHangup, service: ServiceManager.of(env), ...addresses });
}
