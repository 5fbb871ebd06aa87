/** Lets each fault strike each sweep at one of its steps. SIM_SAMPLES sets how many. */
import { testSweeps } from './sweeps.ts';

testSweeps(Number(process.env['SIM_SAMPLES'] ?? 1));
