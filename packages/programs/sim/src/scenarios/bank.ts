/**
 * Transactional processors transfer money while processors, brokers and coordinators are killed, lose power, are paused
 * or are disconnected.
 */
import { ACCOUNTS_TOPIC, Bank } from '../workloads/bank.ts';
import { clockJumps } from './clocks.ts';
import { causeFaults, type Victim } from './faults.ts';
import type { Scenario } from './scenario.ts';
import { someLeader, someNode } from './victims.ts';

const COORDINATOR_PARTITIONS = 2;
const ROUNDS = 4;

const victims: readonly Victim[] = [
  someNode,
  (simulation) => someLeader(simulation, ACCOUNTS_TOPIC),
  (simulation) => someLeader(simulation, '__transaction_state', COORDINATOR_PARTITIONS),
  (simulation) => someLeader(simulation, '__consumer_offsets', 1),
  ({ activeController }) => activeController,
];

const properties = {
  'transaction.state.log.num.partitions': String(COORDINATOR_PARTITIONS),
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
};

const LATEST_TRANSACTION_VERSION = 2;

function bankOf(name: string, transactionVersion: number, usesClient = false): Scenario {
  return {
    name,
    features: { 'transaction.version': transactionVersion },
    properties,
    workload: (...world) => new Bank(...world, { transactionVersion, usesClient, hasSteadyClocks: true }),
    disrupt: ({ simulation }) => causeFaults(simulation, victims, ROUNDS),
  };
}

export const bank = bankOf('bank', LATEST_TRANSACTION_VERSION);
/**
 * The same scenario with transaction version 0, in which producers add partitions and group offsets to transactions
 * themselves, and keep their epoch.
 */
export const bankVersion0 = bankOf('bank-version-0', 0);
export const bankVersion1 = bankOf('bank-version-1', 1);

export const clientBank = bankOf('client-bank', LATEST_TRANSACTION_VERSION, true);
export const clientBankVersion1 = bankOf('client-bank-version-1', 1, true);

/**
 * The bank scenario with wall clocks that jump. Coordinators use wall clocks for transaction timeouts, so the
 * transaction of a dead processor may stay open until the next processor starts.
 */
export const bankClockJumps: Scenario = {
  ...clockJumps,
  name: 'bank-clock-jumps',
  properties,
  workload: (...world) =>
    new Bank(...world, { transactionVersion: LATEST_TRANSACTION_VERSION, hasSteadyClocks: false }),
};
