/**
 * A workload: the clients of a run and the checks of their results.
 */
export interface Workload {
  /**
   * Creates the topics and starts the clients.
   *
   * @throws Error after a timeout.
   */
  open(): Promise<void>;
  /**
   * Called after all faults are repaired: stops the clients and checks the results.
   *
   * @throws Error with a violation.
   */
  close(): Promise<void>;
  /** Number of acknowledged records or transactions so far. */
  readonly acknowledged: number;
}

/** Additional topic configurations. */
export type TopicConfigs = Readonly<Record<string, string>>;

/** Time limit for the cluster to recover after all faults are repaired. */
export const RECOVERY_MS = 30_000;
/** Lowest process number of clients. */
export const FIRST_CLIENT = 100;
