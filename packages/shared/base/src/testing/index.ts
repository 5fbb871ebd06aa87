/** Test implementations of this package's interfaces. */
export { ManualClock } from './manual-clock.ts';
