/**
 * The faults that strike a service at one of its steps. Each of them ends by itself.
 */
import type { Simulation } from '../cluster/simulation.ts';
import type { ServiceWorkload } from '../workloads/service-workload.ts';
import type { SimProcess } from '../world/sim-process.ts';
import { between } from './victims.ts';

interface Stage {
  readonly simulation: Simulation;
  readonly workload: ServiceWorkload;
}

/** `process` takes the step. */
type ServiceFault = (stage: Stage, process: SimProcess, durationMs: number) => void;

/** The brokers of all scenarios with services. */
export const SERVICE_BROKERS = {
  'group.min.session.timeout.ms': '1000',
  'group.initial.rebalance.delay.ms': '0',
  'transaction.state.log.num.partitions': '1',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
};

/** One broker costs a third of the time, and its death is the worst case for a client. */
export const ONE_BROKER = {
  ...SERVICE_BROKERS,
  'default.replication.factor': '1',
  'min.insync.replicas': '1',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
};

const ROUNDS = 3;
const ROUND_MS = 3000;
const MAX_FAULT_PAUSE_MS = 2500;
const MAX_FAULT_MS = 6000;
const MAX_MEDDLING_PAUSE_MS = 1200;
/** A fault strikes within so many steps after its time, so that it mostly finds a process at work. */
const MAX_FAULT_STEPS = 200;

export const serviceFaults = {
  'kill-worker'({ simulation, workload: { fleet } }, process, durationMs) {
    fleet.kill(process);
    simulation.clock.after(durationMs, () => fleet.revive(process.id));
  },
  'freeze-worker'({ simulation, workload: { fleet } }, process, durationMs) {
    fleet.note('freeze', process.id);
    process.freeze();
    simulation.clock.after(durationMs, () => {
      fleet.note('thaw', process.id);
      process.thaw();
    });
  },
  /** Strikes only a broker that is alone, and so serves everything. */
  'kill-broker'({ simulation }, _process, durationMs) {
    const node = simulation.node(1);
    if (simulation.nodes.length > 1) return;
    node.kill();
    simulation.clock.after(durationMs, () => node.start());
  },
  'kill-database'({ workload }, process, durationMs) {
    workload.fleet.note('crash of the other systems', process.id);
    workload.crashOtherSystems(durationMs);
  },
} satisfies Record<string, ServiceFault>;

/** Blocks the links to some brokers and some other machines, so that a worker may lose its coordinator and still write. */
const cutOff: ServiceFault = ({ simulation, workload: { fleet } }, { id }, durationMs) => {
  const { allNodes, network, random, clock } = simulation;
  const isTotal = random.int(2) === 0;
  const peers = [...allNodes.map((node) => node.id), ...fleet.machines].filter(() => isTotal || random.int(2) === 0);
  fleet.note(`cut off from ${peers}`, id);
  network.split([id], peers);
  clock.after(durationMs, () => network.heal());
};

const randomFaults: readonly ServiceFault[] = [
  serviceFaults['kill-worker'],
  serviceFaults['kill-worker'],
  serviceFaults['freeze-worker'],
  serviceFaults['freeze-worker'],
  serviceFaults['kill-database'],
  serviceFaults['kill-broker'],
  cutOff,
  ({ workload }, process) => workload.fleet.shutDown(process),
];

/**
 * In each round, random faults strike the service and operators meddle with it, for as long as `meanwhile` takes. Then it must recover without help, because
 * the next change could hide what went wrong.
 */
export async function disturbService(
  stage: Stage,
  meanwhile = () => stage.simulation.pass(ROUND_MS),
  rounds = ROUNDS,
): Promise<void> {
  const { simulation, workload } = stage;
  const strike = (): void => {
    const fault = randomFaults[simulation.random.int(randomFaults.length)]!;
    const step = workload.fleet.steps + between(simulation, 1, MAX_FAULT_STEPS);
    workload.fleet.atStep(step, (process) => fault(stage, process, between(simulation, 50, MAX_FAULT_MS)));
  };
  await workload.begin();
  for (let round = 0; round < rounds; round++) {
    const stops = [
      repeat(simulation, MAX_FAULT_PAUSE_MS, strike),
      repeat(simulation, MAX_MEDDLING_PAUSE_MS, () => workload.meddle()),
    ];
    await meanwhile();
    for (const stop of stops) stop();
    await workload.settle();
  }
}

/** Calls `act` now and after random pauses. Returns the function that ends this. */
function repeat({ clock, random }: Simulation, maxPauseMs: number, act: () => void): () => void {
  const next = (): void => {
    act();
    timer = clock.after(random.int(maxPauseMs), next);
  };
  let timer = clock.after(0, next);
  return () => timer.cancel();
}
