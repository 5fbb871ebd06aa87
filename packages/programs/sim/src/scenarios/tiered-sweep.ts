/**
 * Repeats one short run of tiered storage once for each step of that run. Each repetition injects a fault into the
 * broker that takes the step. Up to the fault, all repetitions are identical.
 *
 * The run copies segments, deletes some of them with DeleteRecords, and deletes the rest by deleting their topic. A
 * step is the moment just before or after a change to the bucket or an append to the metadata topic.
 */
import assert from 'node:assert/strict';
import { LogAdmin } from '../clients/log-admin.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { logsOf } from '../cluster/validation.ts';
import { run } from '../run.ts';
import { ARCHIVE_PROPERTIES, Archive } from '../workloads/archive.ts';
import { FIRST_CLIENT, RECOVERY_MS } from '../workloads/workload.ts';
import type { Scenario } from './scenario.ts';
import { ONE_BROKER } from './service-faults.ts';

export const TIERED_FAULTS = ['kill', 'freeze', 'power-loss'] as const;
export type TieredFault = (typeof TIERED_FAULTS)[number];

/**
 * How long the broker stays unavailable after the fault. This is longer than a broker session, so that another broker
 * takes over.
 */
const ABSENCE_MS = 5000;

/**
 * Injects the fault. The promise resolves when the process may continue. It never resolves if the process was killed.
 */
function strike({ clock }: Simulation, node: SimNode, fault: TieredFault): Promise<void> {
  return new Promise((resolve) => {
    clock.after(0, () => node[({ kill: 'kill', freeze: 'pause', 'power-loss': 'crash' } as const)[fault]]());
    clock.after(ABSENCE_MS, () => {
      if (fault === 'freeze') resolve();
      node.resume();
      node.start();
    });
  });
}

/**
 * Returns one run of the sweep. `isStruck` is called at each step, and returns true to inject the fault there. The
 * cluster has one broker for a power loss, and three brokers for a kill or a freeze.
 */
function sweepRun(name: string, fault: TieredFault, isStruck: () => boolean): Scenario<Archive> {
  const isAlone = fault === 'power-loss';
  const nodes = isAlone ? 1 : 3;

  return {
    name,
    nodes,
    properties: { ...ARCHIVE_PROPERTIES, ...(isAlone && { ...ONE_BROKER, 'log.flush.interval.messages': '1' }) },
    workload(simulation, ...rest) {
      let stepsWithoutTopic = 0;
      simulation.bucket.onStep = (id, { change }) => {
        if (change.includes('skarab-check')) return undefined;
        if (isAlone && logsOf(simulation, 'brief', 0).size === 0) stepsWithoutTopic++;
        if (!isStruck()) return undefined;
        // After its restart, the broker has no record of the topic's deletion, so it must keep the segments.
        if (stepsWithoutTopic === 1) simulation.bucket.abandonObjects();
        return strike(simulation, simulation.node(id), fault);
      };
      return new Archive(simulation, ...rest, { topics: ['brief'], replicationFactor: nodes });
    },
    async disrupt({ simulation }) {
      const localStart = (): number =>
        Math.max(0, ...[...logsOf(simulation, 'brief', 0).values()].map((log) => log.localStartOffset));
      await simulation.until('records are remote', () => localStart() > 0, RECOVERY_MS);
      const operator = new LogAdmin(simulation, FIRST_CLIENT + 50);
      await simulation.run('records are deleted', operator.deleteRecords('brief', 0, localStart() + 1), RECOVERY_MS);
      operator.close();
      await simulation.until(
        'all nodes are running',
        () => simulation.nodes.every((node) => node.isServing),
        RECOVERY_MS,
      );
    },
  };
}

/** Counts the steps by running the sweep once without a fault. */
export async function countTieredSteps(fault: TieredFault, seed: number): Promise<number> {
  let count = 0;
  await run(
    sweepRun('tiered', fault, () => ++count < 0),
    seed,
  );
  return count;
}

/** Returns the run in which a fault strikes at this step, counted from 1. The run fails if it has fewer steps. */
export function tieredSweepAt(fault: TieredFault, step: number): Scenario<Archive> {
  let count = 0;
  const scenario = sweepRun(`tiered/${fault}/${step}`, fault, () => ++count === step);
  return {
    ...scenario,
    workload(...world) {
      count = 0;
      const archive = scenario.workload!(...world);
      const close = archive.close.bind(archive);
      archive.close = () => close().then(() => assert.ok(count >= step, `${fault} has only ${count} steps`));
      return archive;
    },
  };
}

/** Returns the run with a name such as `tiered/kill/12`, if there is one. */
export function tieredSweepNamed(name: string): Scenario<Archive> | undefined {
  const [, faultName, step] = /^tiered\/(.+)\/(\d+)$/.exec(name) ?? [];
  const fault = TIERED_FAULTS.find((one) => one === faultName);
  return fault && tieredSweepAt(fault, Number(step));
}
