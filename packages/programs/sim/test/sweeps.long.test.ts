/** Lets each fault strike each sweep at every one of its steps. */
import { testSweeps } from './sweeps.ts';

testSweeps(Number.POSITIVE_INFINITY);
