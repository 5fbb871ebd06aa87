/** Runs the node of a command that only a signal ends, and reports to systemd. */

import type { Logger } from '@skarab/base';
import type { ProgramContext } from '@skarab/command-line';
import type { BrokerConfig } from '@skarab/config';
import { runNode } from '../node/run-node.ts';
import type { StartNode } from '../node/running-node.ts';
import { ServiceManager } from '../systemd/service-manager.ts';
import { type ObservabilityValues, observabilityAddresses } from './node-options.ts';

export interface ServedNode {
  readonly config: BrokerConfig;
  readonly logger: Logger;
  readonly loadStartNode: () => Promise<StartNode>;
  readonly observability: ObservabilityValues;
}

/** Resolves with the exit code. Errors: `UsageError` for an invalid address. */
export async function serveNode(
  { env, endRequested, onHangup }: ProgramContext,
  { config, logger, loadStartNode, observability }: ServedNode,
): Promise<number> {
  const startNode = await loadStartNode();
  const addresses = observabilityAddresses(observability);
  return runNode({ config, logger, startNode, endRequested, onHangup, service: ServiceManager.of(env), ...addresses });
}
