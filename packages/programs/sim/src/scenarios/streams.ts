/**
 * Members of a streams application count words, while members, their disks, leaders and coordinators fail.
 */
import { Counting, WORDS_TOPIC } from '../workloads/counting.ts';
import { causeFaults, type Victim } from './faults.ts';
import type { Scenario } from './scenario.ts';
import { disturbService, ONE_BROKER, SERVICE_BROKERS } from './service-faults.ts';
import type { Sweep } from './sweep.ts';
import { someLeader, someNode } from './victims.ts';

const ROUNDS = 2;
const KINDS = [
  { name: 'streams-exactly-once', guarantee: 'exactly-once', groupProtocol: 'auto' },
  { name: 'streams-at-least-once', guarantee: 'at-least-once', groupProtocol: 'auto' },
  { name: 'streams-classic', guarantee: 'exactly-once', groupProtocol: 'classic' },
] as const;

const victims: readonly Victim[] = [
  someNode,
  (simulation) => someLeader(simulation, WORDS_TOPIC),
  (simulation) => someLeader(simulation, 'counting-totals-changelog'),
  (simulation) => someLeader(simulation, '__consumer_offsets', 1),
  (simulation) => someLeader(simulation, '__transaction_state', 1),
];

const withOneBroker = KINDS.map(
  ({ name, ...kind }): Scenario<Counting> => ({
    name,
    nodes: 1,
    properties: ONE_BROKER,
    workload: (simulation, admin) => new Counting(simulation, admin, { members: 3, ...kind, isVaried: true }),
    disrupt: (stage) => disturbService(stage),
  }),
);

const withThreeBrokers: Scenario<Counting> = {
  name: 'streams-failover',
  properties: SERVICE_BROKERS,
  workload: (simulation, admin) =>
    new Counting(simulation, admin, {
      members: 2,
      guarantee: 'exactly-once',
      groupProtocol: simulation.seed % 2 === 0 ? 'classic' : 'auto',
      isVaried: true,
    }),
  disrupt: (stage) => disturbService(stage, () => causeFaults(stage.simulation, victims, 1), ROUNDS),
};

export const streamsScenarios = [...withOneBroker, withThreeBrokers];

export const streamsSweeps = KINDS.map(
  ({ name, ...kind }): Sweep => ({
    name,
    workload: (simulation, admin) => new Counting(simulation, admin, { members: 2, ...kind, isVaried: false }),
    hasOtherSystems: false,
  }),
);
