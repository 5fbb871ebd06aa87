import type { Progress } from '@skarab/command-line';
import type { RunSize } from '../scenarios/scenario.ts';
import type { LoadTarget } from './gateway-loads.ts';

/** Measures one aspect of a gateway that has just started. */
export interface GatewayCase {
  readonly name: string;
  readonly about: string;
  /** Runs the case, and returns the rows of a table, the header first. `pid` is the process ID of the gateway. */
  run(target: LoadTarget, pid: number, runSize: RunSize, progress: Progress): Promise<string[][]>;
}
