/**
 * No faults, apart from normal packet loss.
 */
import type { Scenario } from './scenario.ts';

export const steady: Scenario = {
  name: 'steady',
  disrupt: ({ simulation }) => simulation.pass(3000),
};
