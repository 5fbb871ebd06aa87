/** A command of `skarab`: its documentation and its program. */
import type { Documented } from './options/help.ts';
import type { Program } from './program.ts';

export interface Command extends Documented {
  readonly run: Program;
}
