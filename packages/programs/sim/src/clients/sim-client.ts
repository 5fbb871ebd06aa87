/**
 * A client process of the simulation: a `ClusterClient` on the simulated network, with a clock that stops when the process dies.
 */
import { sleep } from '@skarab/base';
import { ProcessClock } from '@skarab/broker/testing';
import { Kafka, type KafkaOptions } from '@skarab/client';
// An admin client loads this with its first call, which would take real time in the middle of a run.
import '@skarab/client/admin';
import { ClusterClient } from '@skarab/connections';
import type { Simulation } from '../cluster/simulation.ts';
import { portOf } from '../world/network.ts';

const REQUEST_TIMEOUT_MS = 2000;
const SETUP_TIMEOUT_MS = 1000;
/** Short, because runs are short. */
const BACKOFF = { initialMs: 50, maxMs: 400 };

export class SimClient {
  readonly simulation: Simulation;
  readonly cluster: ClusterClient;
  readonly #process: number;
  readonly #clock: ProcessClock;

  /** `process` identifies it on the network. */
  constructor(simulation: Simulation, process: number) {
    this.simulation = simulation;
    this.#process = process;
    this.#clock = new ProcessClock(simulation.clock);
    this.cluster = new ClusterClient({
      bootstrap: simulation.nodes.map(({ id }) => ({ host: '127.0.0.1', port: portOf(id, 0) })),
      clientId: `client-${process}`,
      dialer: simulation.network.dialerOf(process),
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

  get bootstrapServers(): string[] {
    return this.simulation.nodes.map(({ id }) => `127.0.0.1:${portOf(id, 0)}`);
  }

  /** The network, time and randomness of this process. */
  get surroundings(): Pick<KafkaOptions, 'dialer' | 'clock' | 'random'> {
    const { network, random } = this.simulation;
    return { dialer: network.dialerOf(this.#process), clock: this.#clock, random };
  }

  /** Returns the client for applications, in this process. */
  kafka(): Kafka {
    const { maxMs, initialMs } = BACKOFF;
    return new Kafka({
      ...this.surroundings,
      bootstrapServers: this.bootstrapServers,
      clientId: `client-${this.#process}`,
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
      connectionSetupTimeoutMs: SETUP_TIMEOUT_MS,
      connectionSetupTimeoutMaxMs: SETUP_TIMEOUT_MS,
      reconnectBackoffMs: initialMs,
      reconnectBackoffMaxMs: maxMs,
      retryBackoffMs: initialMs,
      retryBackoffMaxMs: maxMs,
    });
  }

  /** Kills the process: nothing that it waits for ever happens. What it has sent arrives. */
  kill(): void {
    this.#clock.kill();
    this.simulation.network.kill(this.#process);
  }

  close(): void {
    this.cluster.close();
  }
}
