/** Lets each fault strike each sweep at fifty of its steps. All steps would take longer than a nightly run may. */
import { testSweeps } from './sweeps.ts';

testSweeps(50);
