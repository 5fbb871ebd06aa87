import type { Admin } from '../clients/admin.ts';
import type { Writer } from '../clients/producer.ts';
import type { RunningClient } from '../clients/running-client.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { REPLICATION_FACTOR } from '../scenarios/scenario.ts';
import { RECOVERY_MS, type TopicConfigs } from './workload.ts';

/** The base class of workloads that create topics and write to them with producers. */
export abstract class WritingWorkload {
  protected readonly simulation: Simulation;
  protected readonly admin: Admin;
  protected readonly producers: (Writer & RunningClient)[] = [];
  readonly #configs: TopicConfigs;

  constructor(simulation: Simulation, admin: Admin, configs: TopicConfigs) {
    this.simulation = simulation;
    this.admin = admin;
    this.#configs = configs;
  }

  get acknowledged(): number {
    return this.producers.reduce((sum, producer) => sum + producer.acknowledged.length, 0);
  }

  /** Creates a topic. The scenario's topic configurations override those in `own`. */
  protected createTopic(name: string, partitions: number, own: TopicConfigs = {}): Promise<void> {
    const shape = { partitions, replicationFactor: REPLICATION_FACTOR };
    const made = this.admin.createTopic(name, shape, { 'min.insync.replicas': '2', ...own, ...this.#configs });
    return this.simulation.run(`${name} is created`, made, RECOVERY_MS);
  }

  /** Resolves when each producer has received another acknowledgement. */
  protected untilWritesAreAccepted(): Promise<void> {
    const counts = this.producers.map(({ acknowledged }) => acknowledged.length);
    const accepts = (): boolean => this.producers.every(({ acknowledged }, i) => acknowledged.length > counts[i]!);
    return this.simulation.until('all partitions accept writes', accepts, RECOVERY_MS);
  }

  protected stopAll(what: string, clients: readonly RunningClient[]): Promise<unknown> {
    return this.simulation.run(`${what} end`, Promise.all(clients.map((client) => client.stop())), RECOVERY_MS);
  }
}
