/**
 * Replicators copy from one cluster into another, while they and the brokers of both clusters fail, and the topic gets more partitions.
 */
import { Replication } from '../workloads/replication.ts';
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

export const replicatorScenarios = [...withOneBroker, withThreeBrokers];

export const replicatorSweeps = GUARANTEES.map(
  (isExactlyOnce): Sweep => ({
    name: nameOf(isExactlyOnce),
    remoteNodes: 1,
    workload: (simulation) => new Replication(simulation, { processes: 2, isExactlyOnce, isVaried: false }),
  }),
);
