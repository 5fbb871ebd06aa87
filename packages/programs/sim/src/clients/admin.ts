/** Changes the cluster with the admin client of @skarab/client, and retries until each change succeeds. */
import { type Admin as ClientAdmin, ClientError } from '@skarab/client';
import type { Simulation } from '../cluster/simulation.ts';
import { portOf } from '../world/network.ts';
import { SimClient } from './sim-client.ts';

type Configs = Readonly<Record<string, string>>;

const BACKOFF_MS = 100;
const TIMEOUT_MS = 5000;

export class Admin {
  readonly #client: SimClient;
  readonly #admin: ClientAdmin;

  constructor(simulation: Simulation, process: number) {
    this.#client = new SimClient(simulation, process);
    this.#admin = this.#client.kafka().admin({ requestTimeoutMs: TIMEOUT_MS, defaultApiTimeoutMs: 2 * TIMEOUT_MS });
  }

  createTopic(
    name: string,
    shape: { readonly partitions: number; readonly replicationFactor: number },
    configs: Configs,
  ): Promise<void> {
    return this.#untilDone(() => this.#admin.createTopics({ name, ...shape, configs }), 'TOPIC_ALREADY_EXISTS');
  }

  deleteTopic(name: string): Promise<void> {
    return this.#untilDone(() => this.#admin.deleteTopics(name), 'UNKNOWN_TOPIC_OR_PARTITION');
  }

  configureGroup(name: string, set: Configs): Promise<void> {
    return this.#untilDone(() => this.#admin.alterConfigs({ type: 'GROUP', name, set }));
  }

  configureTopic(name: string, set: Configs): Promise<void> {
    return this.#untilDone(() => this.#admin.alterConfigs({ type: 'TOPIC', name, set }));
  }

  /** Sets dynamic default configurations for all brokers. */
  configureBrokers(set: Configs): Promise<void> {
    return this.#untilDone(() => this.#admin.alterConfigs({ type: 'BROKER', name: '', set }));
  }

  /** Starts a reassignment and does not wait for its end. */
  reassign(topic: string, partition: number, replicas: number[]): Promise<void> {
    return this.#untilDone(() => this.#admin.alterPartitionReassignments({ topic, partition, replicas }));
  }

  electUncleanly(topic: string, partition: number): Promise<void> {
    return this.#untilDone(() => this.#admin.electLeaders('UNCLEAN', [{ topic, partition }]));
  }

  /** Adds a controller to the voters. */
  addVoter(nodeId: number, directoryId: string): Promise<void> {
    const endpoints = [{ name: 'CONTROLLER', host: '127.0.0.1', port: portOf(nodeId, 1) }];
    return this.#untilDone(() => this.#admin.addRaftVoter({ nodeId, directoryId, endpoints }), 'DUPLICATE_VOTER');
  }

  /** Removes a controller from the voters. */
  removeVoter(nodeId: number, directoryId: string): Promise<void> {
    return this.#untilDone(() => this.#admin.removeRaftVoter({ nodeId, directoryId }), 'VOTER_NOT_FOUND');
  }

  /**
   * Repeats `attempt` until it succeeds. The error code `doneCode` also counts as success, because it means that an
   * earlier attempt has already made the change.
   */
  async #untilDone(attempt: () => Promise<unknown>, doneCode?: string): Promise<void> {
    for (;;) {
      try {
        await attempt();
        return;
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
        if (error.code === doneCode) return;
      }
      await this.#client.pause(BACKOFF_MS);
    }
  }
}
