/** Test doubles for this package and packages that use it. */

/** Exported so that tests can break its rules and check that the failure is detected. */
export { Quorum } from '../core/quorum.ts';
