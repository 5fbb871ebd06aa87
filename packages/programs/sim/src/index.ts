/** Simulates whole clusters in one process on a virtual clock. */
export { run } from './run.ts';
export { scenarioNamed, scenarios, sweeps } from './scenarios/index.ts';
