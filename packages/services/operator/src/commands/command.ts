import type { Clock } from '@skarab/base';
import type { Installation } from '../core/installation.ts';
import type { KubernetesApi } from '../host/kubernetes-api.ts';

export interface CommandContext {
  /** The arguments after the name of the command. */
  readonly operands: readonly string[];
  readonly options: { readonly json: boolean; readonly write: boolean };
  readonly api: KubernetesApi;
  /**
   * The operator settings to assume. `namespace` is the command's namespace, and `image` is '' unless the user has
   * named one.
   */
  readonly installation: Installation;
  /** The properties of a Kafka client, from --bootstrap-server and --command-config. */
  readonly client: ReadonlyMap<string, string>;
  readonly clock: Clock;
  /** Runs `skarab load` with these arguments, and resolves with the lines that it prints. */
  load(args: readonly string[]): Promise<string[]>;
  print(line: string): void;
  /** Prints to the standard error, so that the standard output stays a valid manifest. */
  printNote(line: string): void;
}

/** Runs one subcommand of `skarab operator`, and resolves with its exit code. */
export type RunCommand = (context: CommandContext) => Promise<number>;
