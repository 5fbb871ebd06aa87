/**
 * A part of the application: uses the node, records what was acknowledged, and verifies it later.
 */
import type { RawClient } from '../../../harness/raw-client/raw-client.ts';

export interface Workload {
  readonly name: string;
  /**
   * Runs one more round.
   *
   * @throws Error if the node returns an error or dies; earlier acknowledgements stay valid.
   */
  work(client: RawClient, port: number): Promise<void>;
  /**
   * Verifies on a restarted node that nothing acknowledged is lost. `hasFailed` is true if there was a fault in the
   * previous process.
   *
   * @throws Error if an acknowledged change is lost.
   */
  check(client: RawClient, hasFailed: boolean): Promise<void>;
}
