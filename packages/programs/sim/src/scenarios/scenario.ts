/**
 * The definition of a scenario: a cluster, its workload, and the faults that happen.
 */
import type { Random } from '@skarab/base';
import type { Admin } from '../clients/admin.ts';
import type { Simulation } from '../cluster/simulation.ts';
import type { TopicConfigs, Workload } from '../workloads/workload.ts';

/** The topic that producers write to in every scenario. */
export const TOPIC = 'ledger';
export const PARTITIONS = 2;
export const REPLICATION_FACTOR = 3;

export interface ScenarioContext<Load extends Workload = Workload> {
  readonly simulation: Simulation;
  readonly admin: Admin;
  readonly workload: Load;
}

export interface Scenario<Load extends Workload = Workload> {
  readonly name: string;
  /** Default: 3. */
  readonly nodes?: number;
  /** Number of voters, starting with the first node. Default: all nodes. */
  readonly voters?: number;
  /** Number of nodes of a second cluster. Default: there is none. */
  readonly remoteNodes?: number;
  readonly properties?: Readonly<Record<string, string>>;
  /** Number of racks, over which the nodes are spread. Default: the nodes have no rack. */
  readonly racks?: number;
  /** Feature levels; default: the latest ones. */
  readonly features?: Readonly<Record<string, number>>;
  /** Simulates long event loop iterations; see `SimulationOptions`. */
  readonly hasLongTurns?: boolean;
  readonly topicConfigs?: TopicConfigs;
  /** Default: `Ledger`, with one producer and one consumer per partition. */
  readonly workload?: (simulation: Simulation, admin: Admin, topicConfigs: TopicConfigs) => Load;
  /** Chooses the configuration of a run at random, from the run's seed. The result overrides the fields above. */
  readonly draw?: (random: Random) => Omit<Scenario<Load>, 'name' | 'draw' | 'disrupt'>;
  /** Causes faults for a while. They are repaired after the returned promise has resolved. */
  disrupt(stage: ScenarioContext<Load>): Promise<void>;
}
