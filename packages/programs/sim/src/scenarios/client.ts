/** Tests @skarab/client while brokers are killed, are paused, are disconnected or lose power. */
import { PipelinedProducer } from '../clients/pipelined-producer.ts';
import { Ledger } from '../workloads/ledger.ts';
import { causeFaults } from './faults.ts';
import type { Scenario } from './scenario.ts';
import { someLeader, someNode } from './victims.ts';

const ROUNDS = 4;

export const clientProducer: Scenario = {
  name: 'client-producer',
  // Brokers refuse the larger batches, which the client then splits.
  topicConfigs: { 'max.message.bytes': '150' },
  workload: (...world) => new Ledger(...world, PipelinedProducer),
  disrupt: ({ simulation }) => causeFaults(simulation, [someNode, someLeader], ROUNDS),
};
