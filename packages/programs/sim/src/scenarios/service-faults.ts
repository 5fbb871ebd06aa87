/** The faults that can be injected into a service at one of its steps. Each fault ends by itself. */
import type { Timer } from '@skarab/base';
import type { Simulation } from '../cluster/simulation.ts';
import { HEARTBEAT_MS, SESSION_MS, type ServiceWorkload } from '../workloads/service-workload.ts';
import type { SimProcess } from '../world/sim-process.ts';
import { between } from './victims.ts';

interface Stage {
  readonly simulation: Simulation;
  readonly workload: ServiceWorkload;
}

/** Injects one fault. `process` is the service process that is taking the step at which the fault strikes. */
type ServiceFault = (stage: Stage, process: SimProcess, durationMs: number) => void;

/** The broker properties for all scenarios with services. */
export const SERVICE_BROKERS = {
  'group.min.session.timeout.ms': '1000',
  'group.initial.rebalance.delay.ms': '0',
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.assignment.interval.ms': '0',
  'group.streams.min.heartbeat.interval.ms': String(HEARTBEAT_MS),
  'group.streams.heartbeat.interval.ms': String(HEARTBEAT_MS),
  'group.streams.min.session.timeout.ms': String(SESSION_MS),
  'group.streams.session.timeout.ms': String(SESSION_MS),
  'transaction.state.log.num.partitions': '1',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
};

/**
 * The properties of a single-broker cluster. Such a cluster is simulated three times as fast, and the death of its
 * broker is the worst case for a client.
 */
export const ONE_BROKER = {
  ...SERVICE_BROKERS,
  'default.replication.factor': '1',
  'min.insync.replicas': '1',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
};

const ROUNDS = 3;
const ROUND_MS = 4000;
const MAX_FAULT_MS = 6000;
const MAX_PAUSE_MS = 1200;
/**
 * A fault is injected within this many events after an operator's request, so that it usually interrupts the requested
 * change.
 */
const MAX_FAULT_EVENTS = 120;

export const serviceFaults = {
  'kill-worker'({ simulation, workload: { fleet } }, process, durationMs) {
    fleet.kill(process);
    simulation.clock.after(durationMs, () => fleet.revive(process.id));
  },
  'freeze-worker'({ simulation, workload: { fleet } }, process, durationMs) {
    fleet.note('freeze', process.id);
    fleet.expectLateRequests(durationMs);
    process.freeze();
    simulation.clock.after(durationMs, () => {
      fleet.note('thaw', process.id);
      process.thaw();
    });
  },
  /** Applies only to a cluster with one broker, which serves all partitions and coordinators. */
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

/**
 * Blocks the links from a worker to some brokers and some other machines. The worker may then lose its coordinator but
 * still be able to write.
 */
const cutOff: ServiceFault = ({ simulation, workload: { fleet } }, { id }, durationMs) => {
  const { allNodes, network, random, clock } = simulation;
  const isTotal = random.int(2) === 0;
  const peers = [...allNodes.map((node) => node.id), ...fleet.machines].filter(() => isTotal || random.int(2) === 0);
  fleet.note(`cut off from ${peers}`, id);
  fleet.expectLateRequests(durationMs);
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
 * Runs rounds in which random faults hit the service and operators change it. A round lasts until `meanwhile` resolves.
 * After each round, the service must recover by itself, because a further change could hide a bug.
 */
export async function disturbService(
  stage: Stage,
  meanwhile = () => stage.simulation.pass(ROUND_MS),
  rounds = ROUNDS,
): Promise<void> {
  const { simulation, workload } = stage;
  const { clock, random } = simulation;
  let timer: Timer | undefined;

  const next = (): void => {
    workload.meddle();
    if (random.int(2) === 0) {
      const fault = randomFaults[random.int(randomFaults.length)]!;
      const events = between(simulation, 1, MAX_FAULT_EVENTS);
      workload.fleet.afterEvents(events, (process) => fault(stage, process, between(simulation, 50, MAX_FAULT_MS)));
    }
    timer = clock.after(random.int(MAX_PAUSE_MS), next);
  };

  await workload.begin();
  for (let round = 0; round < rounds; round++) {
    next();
    await meanwhile();
    timer?.cancel();
    await workload.settle();
  }
}
