/**
 * Replicators copy a topic from one cluster to another. Meanwhile, replicators and the brokers of both clusters fail,
 * and the topic gets more partitions.
 */
import { Drill } from '../workloads/drill.ts';
import { COPY, Replication } from '../workloads/replication.ts';
import { SERVICE_RECOVERY_MS, SESSION_MS } from '../workloads/service-workload.ts';
import { causeFaults } from './faults.ts';
import type { Scenario } from './scenario.ts';
import { disturbService, ONE_BROKER, SERVICE_BROKERS } from './service-faults.ts';
import type { Sweep } from './sweep.ts';
import { someNode } from './victims.ts';

const GUARANTEES = [false, true];
const MAX_PROCESSES = 3;

const nameOf = (isExactlyOnce: boolean): string => `replicator-${isExactlyOnce ? 'exactly' : 'at-least'}-once`;

const withOneBroker = GUARANTEES.map(
  (isExactlyOnce): Scenario<Replication> => ({
    name: nameOf(isExactlyOnce),
    nodes: 1,
    remoteNodes: 1,
    properties: ONE_BROKER,
    workload: (simulation) =>
      new Replication(simulation, { processes: 1 + (simulation.seed % MAX_PROCESSES), isExactlyOnce, isVaried: true }),
    disrupt: (stage) => disturbService(stage),
  }),
);

const withThreeBrokers: Scenario<Replication> = {
  name: 'replicator-failover',
  remoteNodes: 3,
  properties: SERVICE_BROKERS,
  workload: (simulation) =>
    new Replication(simulation, { processes: 2, isExactlyOnce: simulation.seed % 2 === 1, isVaried: true }),
  disrupt: (stage) => disturbService(stage, () => causeFaults(stage.simulation, [someNode], 1), 1),
};

/**
 * A scenario with a replicator that was superseded while it was frozen:
 *
 * 1. The replicator's successor copies many more records. It crashes after storing its offsets, but before writing its
 *    offset runs.
 * 2. The frozen replicator wakes up, and copies a few stale records again.
 *
 * The consumer group's position is among the stale records. It must not be translated to the offsets of their second
 * copies.
 */
const superseded: Scenario<Replication> = {
  name: 'replicator-superseded',
  nodes: 1,
  remoteNodes: 1,
  properties: ONE_BROKER,
  workload: (simulation) =>
    new Replication(simulation, {
      processes: 2,
      isExactlyOnce: false,
      isVaried: false,
      properties: { 'offset-syncs.topic.location': 'target', 'B.offset.flush.interval.ms': '100' },
    }),
  async disrupt({ simulation, workload }) {
    const { fleet, applications } = workload;
    const untilCopied = (): Promise<void> => {
      const end = (): number => simulation.invariants.highWatermarkOf(COPY, 0);
      const before = end();
      return simulation.until('the copy grows', () => end() > before, SERVICE_RECOVERY_MS);
    };

    const former = fleet.revive(fleet.machines[0]!);
    await untilCopied();
    await simulation.pass(1000);
    fleet.atStep(
      ({ change, isDone }) => !isDone && change === 'Produce of connector-producer-MirrorSourceConnector-0',
      () => former.freeze(),
    );
    fleet.expectLateRequests(SERVICE_RECOVERY_MS);
    await simulation.pass(SESSION_MS);
    applications.isReading = false;

    const successor = fleet.revive(fleet.machines[1]!);
    await untilCopied();
    await simulation.pass(150);
    fleet.kill(successor);
    fleet.revive(successor.id);
    await untilCopied();
    former.thaw();
    await workload.settle();
  },
};

const DRILLS = 2;

const drills: Scenario<Drill> = {
  name: 'replicator-drills',
  remoteNodes: 3,
  properties: {
    ...SERVICE_BROKERS,
    'log.cleaner.enable': 'true',
    'log.cleaner.backoff.ms': '1000',
    'log.cleaner.dedupe.buffer.size': '2097152',
    'unclean.leader.election.interval.ms': '500',
  },
  workload: (simulation) => new Drill(simulation, simulation.seed % 2 === 1),
  async disrupt({ simulation: { random }, workload }) {
    for (let drill = 0; drill < DRILLS; drill++) {
      await workload.work(workload.a);
      if (random.int(2) === 0) await workload.electUncleanly();
      if (random.int(2) === 0) await workload.verify();
      await workload.leave(workload.a);
      await workload.work(workload.b);
      await workload.leave(workload.b);
    }
  },
};

export const replicatorScenarios = [...withOneBroker, withThreeBrokers, superseded, drills];

export const replicatorSweeps = GUARANTEES.map(
  (isExactlyOnce): Sweep => ({
    name: nameOf(isExactlyOnce),
    remoteNodes: 1,
    workload: (simulation) =>
      new Replication(simulation, { processes: 2, isExactlyOnce, isVaried: false, maxPauseMs: 1000 }),
  }),
);
