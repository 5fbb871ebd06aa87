import type { Progress } from '@skarab/command-line';
import type { RunSize } from '../scenarios/scenario.ts';
import type { LoadTarget } from './gateway-loads.ts';

/** Measures one aspect of a gateway that has just started. */
export interface GatewayCase {
  readonly name: string;
  readonly about: string;
  /** Returns the rows of a table. The first one is the header. `pid` is that of the gateway. */
  run(target: LoadTarget, pid: number, runSize: RunSize, progress: Progress): Promise<string[][]>;
}
