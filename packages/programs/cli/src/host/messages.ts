/** What the launcher and a node send each other. The configuration has secrets, so it is neither in an argument nor in a file. */
import type { LoggerLevel } from '@skarab/base';
import type { Address } from '../commands/node-options.ts';

/** The command of a node's process. It is not for people, and so not in the help. */
export const HOST_NODE_COMMAND = 'host-node';

export interface NodeSetup {
  readonly properties: readonly [string, string][];
  /** Set for a node whose directories are to be formatted. */
  readonly formatFor: string | undefined;
  readonly observability: Address | undefined;
  readonly clientMetricsUrl: string | undefined;
  readonly watchdogMs: number | undefined;
  readonly logFormat: string | undefined;
  readonly logLevels: readonly [string, LoggerLevel][];
  /** Whether the launcher prints the lines on a terminal. */
  readonly isTerminal: boolean;
}

/** The launcher passes signals on as messages: a terminal and systemd signal every process, and a second signal ends a node at once. */
export type ToNode =
  | { readonly kind: 'start'; readonly setup: NodeSetup }
  | { readonly kind: 'stop'; readonly signal: string }
  | { readonly kind: 'reload' };

export type FromNode =
  /** What a plain node would send to systemd. */
  { readonly kind: 'notification'; readonly text: string } | { readonly kind: 'signal'; readonly signal: string };
