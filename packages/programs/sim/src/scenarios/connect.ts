/**
 * Workers of Kafka Connect run a source and a sink, while workers, brokers and the other systems fail, and users change
 * the connectors.
 */
import { ROWS_TOPIC } from '../services/database.ts';
import { Pipeline, type PipelineOptions } from '../workloads/pipeline.ts';
import { causeFaults, type Victim } from './faults.ts';
import type { Scenario } from './scenario.ts';
import { disturbService, ONE_BROKER, SERVICE_BROKERS } from './service-faults.ts';
import type { Sweep } from './sweep.ts';
import { someLeader, someNode } from './victims.ts';

const ROUNDS = 2;

const BOUNDARIES: readonly PipelineOptions['boundary'][] = [undefined, 'poll', 'interval', 'connector'];

const victims: readonly Victim[] = [
  someNode,
  (simulation) => someLeader(simulation, ROWS_TOPIC),
  (simulation) => someLeader(simulation, 'connect-configs', 1),
  (simulation) => someLeader(simulation, '__consumer_offsets', 1),
];

const nameOf = (boundary: PipelineOptions['boundary']): string => `connect-${boundary ?? 'at-least-once'}`;

const withOneBroker = BOUNDARIES.map(
  (boundary): Scenario<Pipeline> => ({
    name: nameOf(boundary),
    nodes: 1,
    properties: ONE_BROKER,
    workload: (simulation, admin) => new Pipeline(simulation, admin, { workers: 3, boundary, isVaried: true }),
    disrupt: (stage) => disturbService(stage),
  }),
);

const withThreeBrokers: Scenario<Pipeline> = {
  name: 'connect-failover',
  properties: SERVICE_BROKERS,
  workload(simulation, admin) {
    const boundary = BOUNDARIES[simulation.seed % BOUNDARIES.length];
    return new Pipeline(simulation, admin, { workers: 2, boundary, isVaried: true });
  },
  disrupt: (stage) => disturbService(stage, () => causeFaults(stage.simulation, victims, 1), ROUNDS),
};

export const connectScenarios = [...withOneBroker, withThreeBrokers];

export const connectSweeps = BOUNDARIES.map(
  (boundary): Sweep => ({
    name: nameOf(boundary),
    workload: (simulation, admin) => new Pipeline(simulation, admin, { workers: 2, boundary, isVaried: false }),
    // Some sweeps inject no faults at the workers' own writes, because those writes are the same for every transaction
    // boundary.
    omits: boundary === 'interval' || boundary === 'connector' ? / of skarab$/ : undefined,
  }),
);
