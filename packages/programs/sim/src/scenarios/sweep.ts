/**
 * A sweep repeats one short run of a service for each of its steps, and lets one fault strike at that step. Until then, all these runs are equal.
 */
import type { ServiceWorkload } from '../workloads/service-workload.ts';
import type { Scenario } from './scenario.ts';
import { ONE_BROKER, serviceFaults } from './service-faults.ts';

export type SweepFault = keyof typeof serviceFaults;

export interface Sweep extends Pick<Scenario<ServiceWorkload>, 'name' | 'remoteNodes'> {
  readonly workload: NonNullable<Scenario<ServiceWorkload>['workload']>;
}

export const SWEEP_FAULTS = Object.keys(serviceFaults) as SweepFault[];

/** A short fault ends before the session of a worker, and a long one after it. */
const SHORT_MS = 300;
const LONG_MS = 4500;

/** Steps are counted from 1. With the step 0, the run has no fault, and its result says how many steps there are. */
export function sweepAt(sweep: Sweep, fault: SweepFault, step: number): Scenario<ServiceWorkload> {
  return {
    ...sweep,
    name: `${sweep.name}/${fault}/${step}`,
    nodes: 1,
    properties: ONE_BROKER,
    async disrupt(stage) {
      const { workload, simulation } = stage;
      const isLong = fault === 'freeze-worker' || (step + simulation.seed) % 2 === 0;
      workload.fleet.atStep(step, (process) => serviceFaults[fault](stage, process, isLong ? LONG_MS : SHORT_MS));
      await workload.begin();
      await workload.redivide();
    },
  };
}

/** Returns the run with a name such as `connect-poll/kill-worker/120`, if there is one. */
export function sweepNamed(sweeps: readonly Sweep[], name: string): Scenario | undefined {
  const [, sweepName, faultName, step] = /^(.+)\/(.+)\/(\d+)$/.exec(name) ?? [];
  const sweep = sweeps.find((one) => one.name === sweepName);
  const fault = SWEEP_FAULTS.find((one) => one === faultName);
  return sweep && fault && sweepAt(sweep, fault, Number(step));
}
