/**
 * Runs a scenario: starts a cluster and the clients, causes faults, repairs them, and checks the result.
 */
import { seededRandom } from '@skarab/base';
import { Admin } from './clients/admin.ts';
import { compactBeforeLoads } from './cluster/compacted-loads.ts';
import { untilRecovered } from './cluster/recovery.ts';
import { Simulation } from './cluster/simulation.ts';
import type { Scenario } from './scenarios/scenario.ts';
import { Ledger } from './workloads/ledger.ts';
import { FIRST_CLIENT } from './workloads/workload.ts';

export interface RunResult {
  /** Identical for all runs with the same seed and scenario. */
  readonly traceHash: string;
  readonly events: number;
  readonly virtualMs: number;
  readonly acknowledged: number;
  /** Epochs in which the quorum had a leader. */
  readonly quorumEpochs: number;
}

const ledger: NonNullable<Scenario['workload']> = (...world) => new Ledger(...world);

/** @throws Error if the run violates an invariant or fails a check. */
export async function run(template: Scenario, seed: number, isVerbose = false): Promise<RunResult> {
  const scenario = { ...template, ...template.draw?.(seededRandom(seed * 7907)) };
  const { nodes = 3, voters = nodes, remoteNodes = 0, properties = {}, features = {}, hasLongTurns = false } = scenario;
  const setting = { seed, nodes, voters, remoteNodes, properties, features, hasLongTurns, isVerbose };
  using _ = compactBeforeLoads(seededRandom(seed));
  const simulation = await Simulation.start({ ...setting, racks: scenario.racks });
  const onUnhandled = (error: unknown): void => simulation.violation(error);
  process.on('unhandledRejection', onUnhandled);
  try {
    return await perform(simulation, scenario);
  } finally {
    process.off('unhandledRejection', onUnhandled);
    simulation.close();
  }
}

async function perform(simulation: Simulation, scenario: Scenario): Promise<RunResult> {
  const admin = new Admin(simulation, FIRST_CLIENT);
  const { topicConfigs = {}, workload: begin = ledger } = scenario;
  const workload = begin(simulation, admin, topicConfigs);
  await workload.open();
  await simulation.pass(1000);
  await scenario.disrupt({ simulation, admin, workload });
  await repair(simulation);
  await workload.close();
  await untilRecovered(simulation);
  const { trace, clock, invariants } = simulation;
  return {
    traceHash: trace.hash,
    events: trace.events,
    virtualMs: Math.round(clock.monotonicMs()),
    acknowledged: workload.acknowledged,
    quorumEpochs: invariants.quorumEpochs,
  };
}

/** Ends all faults. */
async function repair(simulation: Simulation): Promise<void> {
  simulation.mayFail = false;
  simulation.network.heal();
  simulation.bucket.heal();
  for (const node of simulation.allNodes) {
    node.resume();
    node.storage.heal();
    node.disk = { maxLatencyMs: 1 };
    node.start();
  }
}
