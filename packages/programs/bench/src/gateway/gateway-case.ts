import type { Progress } from '@skarab/command-line';
import type { Effort } from '../scenarios/scenario.ts';
import type { LoadTarget } from './gateway-loads.ts';

/** Measures one aspect of a gateway that has just started. */
export interface GatewayCase {
  readonly name: string;
  readonly about: string;
  /** Returns the rows of a table. The first one is the header. `pid` is that of the gateway. */
  run(target: LoadTarget, pid: number, effort: Effort, progress: Progress): Promise<string[][]>;
}
