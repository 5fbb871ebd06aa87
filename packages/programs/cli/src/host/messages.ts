/**
 * The IPC messages between the launcher and a node. The configuration is sent over IPC because it contains secrets,
 * which must not appear in an argument or a file.
 */
import type { LoggerLevel } from '@skarab/base';
import type { Address } from '../commands/node-options.ts';

/** The internal command that starts a node's process. It is not listed in the help. */
export const HOST_NODE_COMMAND = 'host-node';

export interface NodeSetup {
  readonly properties: readonly [string, string][];
  /** The cluster ID with which to format the node's directories. If undefined, they are not formatted. */
  readonly formatFor: string | undefined;
  readonly observability: Address | undefined;
  readonly clientMetricsUrl: string | undefined;
  readonly watchdogMs: number | undefined;
  readonly logFormat: string | undefined;
  readonly logLevels: readonly [string, LoggerLevel][];
  /** Whether the launcher prints the node's log lines to a terminal. */
  readonly isTerminal: boolean;
}

/**
 * The messages from the launcher to a node.
 *
 * The launcher passes signals on as messages, not as signals. A terminal and systemd already signal every process, and
 * a second signal would end a node at once.
 */
export type ToNode =
  | { readonly kind: 'start'; readonly setup: NodeSetup }
  | { readonly kind: 'stop'; readonly signal: string }
  | { readonly kind: 'reload' };

export type FromNode =
  /** A notification that a standalone node would send to systemd. */
  { readonly kind: 'notification'; readonly text: string } | { readonly kind: 'signal'; readonly signal: string };
