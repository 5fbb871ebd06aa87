/**
 * A client process that works until it is stopped or killed.
 */
import type { Simulation } from '../cluster/simulation.ts';
import { SimClient } from './sim-client.ts';

export abstract class RunningClient {
  protected readonly simulation: Simulation;
  protected readonly client: SimClient;
  #isStopped = false;
  #running: Promise<void> | undefined;

  /** `process` identifies the client on the network. `nodes` are the nodes of the cluster that it connects to. */
  constructor(simulation: Simulation, process: number, nodes = simulation.nodes) {
    this.simulation = simulation;
    this.client = new SimClient(simulation, process, nodes);
  }

  /** An error of `run` is a violation, which ends the simulation. */
  start(): void {
    this.#running = this.run().catch((error: unknown) => this.simulation.violation(error));
  }

  /** Lets the work in progress finish, then closes all connections. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
    await this.finish();
    this.client.close();
  }

  /** Kills the process in the middle of its work. */
  kill(): void {
    this.client.kill();
  }

  protected get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Works until `isStopped`. */
  protected abstract run(): Promise<void>;

  /** Runs after `run` when the process is stopped. */
  protected async finish(): Promise<void> {}
}
