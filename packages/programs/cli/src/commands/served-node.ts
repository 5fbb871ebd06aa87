import type { LevelledLogger } from '@skarab/base';
import type { Output } from '@skarab/command-line';
import type { BrokerConfig } from '@skarab/config';
import type { StartNode } from '../node/running-node.ts';
import type { HostValues, ObservabilityValues } from './node-options.ts';

/** The configuration and logging that a command has set up for running a node, or all nodes of a host. */
export interface ServedNode {
  readonly config: BrokerConfig;
  readonly logger: LevelledLogger;
  /** Where `logger` writes. */
  readonly output: Output;
  readonly loadStartNode: () => Promise<StartNode>;
  readonly values: ObservabilityValues & HostValues & { readonly 'log-format'?: string | undefined };
}
