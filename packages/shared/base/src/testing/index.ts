/** Test implementations of the ports in this package. */
export { ManualClock } from './manual-clock.ts';
