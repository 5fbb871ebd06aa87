/**
 * A client process of the simulation: a `ClusterClient` on the simulated network, with a clock that stops when the
 * process dies.
 */
import { sleep } from '@skarab/base';
import { ProcessClock } from '@skarab/broker/testing';
import { ClientError, Kafka, type KafkaOptions } from '@skarab/client';
// Load this module in advance. An admin client would load it on its first call, which takes real time in the middle of
// a run.
import '@skarab/client/admin';
import { ClusterClient } from '@skarab/connections';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { portOf } from '../world/network.ts';

const REQUEST_TIMEOUT_MS = 2000;
const SETUP_TIMEOUT_MS = 1000;
const RETRY_MS = 100;
/** The backoff is short, because simulated runs are short. */
const BACKOFF = { initialMs: 50, maxMs: 400 };

/** The timeouts and backoffs of all @skarab/client instances in the simulation. */
export const CLIENT_TIMES = {
  requestTimeoutMs: REQUEST_TIMEOUT_MS,
  connectionSetupTimeoutMs: SETUP_TIMEOUT_MS,
  connectionSetupTimeoutMaxMs: SETUP_TIMEOUT_MS,
  reconnectBackoffMs: BACKOFF.initialMs,
  reconnectBackoffMaxMs: BACKOFF.maxMs,
  retryBackoffMs: BACKOFF.initialMs,
  retryBackoffMaxMs: BACKOFF.maxMs,
};

export const addressesOf = (nodes: readonly SimNode[]): string[] => nodes.map(({ id }) => `127.0.0.1:${portOf(id, 0)}`);

export class SimClient {
  readonly simulation: Simulation;
  readonly cluster: ClusterClient;
  readonly bootstrapServers: string[];
  readonly #process: number;
  readonly #clock: ProcessClock;

  /** `process` identifies the client on the network. `nodes` are the nodes of the cluster that it connects to. */
  constructor(simulation: Simulation, process: number, nodes = simulation.nodes) {
    this.bootstrapServers = addressesOf(nodes);
    this.simulation = simulation;
    this.#process = process;
    this.#clock = new ProcessClock(simulation.clock);
    this.cluster = new ClusterClient({
      bootstrap: nodes.map(({ id }) => ({ host: '127.0.0.1', port: portOf(id, 0) })),
      clientId: `client-${process}`,
      dialer: simulation.network.createDialer(process),
      setupTimeout: { initialMs: SETUP_TIMEOUT_MS, maxMs: SETUP_TIMEOUT_MS },
      reconnect: BACKOFF,
      retry: BACKOFF,
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
      clock: this.#clock,
      random: simulation.random,
    });
  }

  pause(ms: number): Promise<void> {
    return sleep(this.#clock, ms);
  }

  /** Repeats `attempt` for as long as it fails with a `ClientError`. */
  async retry<Result>(attempt: () => Promise<Result>): Promise<Result> {
    for (; ; await this.pause(RETRY_MS))
      try {
        return await attempt();
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
      }
  }

  /** The network, time and randomness of this process. */
  get environment(): Pick<KafkaOptions, 'dialer' | 'clock' | 'random'> {
    const { network, random } = this.simulation;
    return { dialer: network.createDialer(this.#process), clock: this.#clock, random };
  }

  /** Returns a client of @skarab/client that runs in this simulated process. */
  kafka(): Kafka {
    const { bootstrapServers } = this;
    return new Kafka({ ...this.environment, ...CLIENT_TIMES, bootstrapServers, clientId: `client-${this.#process}` });
  }

  /**
   * Kills the process. Its timers never fire and it receives no more responses, but the requests that it has already
   * sent still arrive.
   */
  kill(): void {
    this.#clock.kill();
    this.simulation.network.kill(this.#process);
  }

  close(): void {
    this.cluster.close();
  }
}
