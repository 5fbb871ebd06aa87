/** What the environment and the files of a container say about its node. */
export interface NodeSetup {
  readonly properties: ReadonlyMap<string, string>;
  /** Undefined unless the user has chosen one. */
  readonly clusterId: string | undefined;
  /** The voters of a new dynamic quorum, as the argument of `--initial-controllers`. */
  readonly initialControllers: string | undefined;
  /** The SCRAM users of a new cluster, as arguments of `--add-scram`. */
  readonly scramCredentials: readonly string[];
  /** The configuration with which tools in the container connect to the client listener. It may be empty. */
  readonly clientProperties: ReadonlyMap<string, string>;
  readonly warnings: readonly string[];
}
