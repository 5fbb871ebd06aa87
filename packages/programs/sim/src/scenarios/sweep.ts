/**
 * A sweep repeats one short run of a service once for each step of that run. Each repetition injects one fault at a
 * different step. Up to the fault, all repetitions are identical.
 */
import assert from 'node:assert/strict';
import { run } from '../run.ts';
import type { ServiceWorkload } from '../workloads/service-workload.ts';
import { portOf } from '../world/network.ts';
import type { Step } from '../world/sim-process.ts';
import type { Scenario } from './scenario.ts';
import { ONE_BROKER, serviceFaults } from './service-faults.ts';

export type SweepFault = keyof typeof serviceFaults;

export interface Sweep extends Pick<Scenario<ServiceWorkload>, 'name' | 'remoteNodes'> {
  readonly workload: NonNullable<Scenario<ServiceWorkload>['workload']>;
  /** Matches the names of changes that this sweep skips, because another sweep already injects faults there. */
  readonly omits?: RegExp | undefined;
  /** False if the service uses only its own cluster, so that `kill-database` has no steps. */
  readonly hasOtherSystems?: false;
}

const BROKER_PORT = portOf(1, 0);

/**
 * Selects the steps at which each fault is injected. A crash after one change has the same effect as a crash before the
 * next change, so only one of these moments is tried:
 *
 * - A worker fails before each of its changes. The change is then lost or late.
 * - An external system fails after each of its changes. The response is then lost.
 */
const STEPS: Record<SweepFault, (step: Step) => boolean> = {
  'kill-worker': ({ isDone }) => !isDone,
  'freeze-worker': ({ isDone }) => !isDone,
  'kill-broker': ({ isDone, port }) => isDone && port === BROKER_PORT,
  'kill-database': ({ isDone, port }) => isDone && port !== BROKER_PORT,
};

export const SWEEP_FAULTS = Object.keys(STEPS) as SweepFault[];

/**
 * The durations of faults. A short fault ends before a worker's session expires. A long fault ends after the session
 * has expired.
 */
const SHORT_MS = 300;
const LONG_MS = 3500;

const isStepOf = (sweep: Sweep, fault: SweepFault, step: Step): boolean =>
  STEPS[fault](step) && sweep.omits?.test(step.change) !== true;

const ON_ONE_BROKER = { nodes: 1, properties: ONE_BROKER };

async function takeSteps(workload: ServiceWorkload): Promise<void> {
  await workload.begin();
  await workload.redivide();
}

/**
 * Runs the sweep once without faults. Returns, for each kind of fault, the number of steps at which it can be injected.
 */
export async function countSteps(sweep: Sweep, seed: number): Promise<Record<string, number>> {
  let steps: Step[] = [];
  const disrupt: Scenario<ServiceWorkload>['disrupt'] = async ({ workload }) => {
    await takeSteps(workload);
    steps = [...workload.fleet.steps];
  };
  await run({ ...sweep, ...ON_ONE_BROKER, disrupt }, seed);
  return Object.fromEntries(
    SWEEP_FAULTS.map((fault) => [fault, steps.filter((step) => isStepOf(sweep, fault, step)).length]),
  );
}

/** Returns the run in which a fault strikes at this step, counted from 1. The run fails if it has fewer steps. */
export function sweepAt(sweep: Sweep, fault: SweepFault, step: number): Scenario<ServiceWorkload> {
  return {
    ...sweep,
    ...ON_ONE_BROKER,
    name: `${sweep.name}/${fault}/${step}`,
    async disrupt(stage) {
      const { workload, simulation } = stage;
      const isLong = fault === 'freeze-worker' || (step + simulation.seed) % 2 === 0;
      let count = 0;
      workload.fleet.atStep(
        (one) => isStepOf(sweep, fault, one) && ++count === step,
        (process) => serviceFaults[fault](stage, process, isLong ? LONG_MS : SHORT_MS),
      );
      await takeSteps(workload);
      assert.equal(count, step, `${fault} has only ${count} steps`);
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
