/** Writes to one partition until it is stopped, and records the acknowledged values with their offsets. */
import type { ClusterClient } from '@skarab/connections';
import { IdempotentProducer } from '@skarab/sim/clients';
import { clientOf } from './cluster-client.ts';
import type { Simulation } from './simulation.ts';

interface AcknowledgedValue {
  readonly offset: number;
  readonly value: string;
}

const MAX_BATCH = 5;
const MAX_PAUSE_MS = 20;

export class LedgerProducer {
  readonly acknowledged: AcknowledgedValue[] = [];
  /** The error that ended the producer. */
  failure: unknown;
  readonly #simulation: Simulation;
  readonly #client: ClusterClient;
  readonly #producer: IdempotentProducer;
  #isStopped = false;
  #running: Promise<void> | undefined;

  constructor(simulation: Simulation, topic: string, partition: number) {
    this.#simulation = simulation;
    this.#client = clientOf(simulation);
    this.#producer = new IdempotentProducer(this.#client, topic, partition);
  }

  start(): void {
    this.#running = this.#run().catch((error: unknown) => {
      this.failure = error;
    });
  }

  /** Stops after the batch in flight has been acknowledged. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
    this.#client.close();
  }

  async #run(): Promise<void> {
    const { random, clock } = this.#simulation;
    const { topic, partition } = this.#producer;
    while (!this.#isStopped) {
      const { sequence } = this.#producer;
      const size = 1 + random.int(MAX_BATCH);
      const values = Array.from({ length: size }, (_, i) => `${topic}-${partition}-${sequence + i}`);
      const offset = await this.#producer.send(values.map((value) => ({ key: null, value })));
      for (const [i, value] of values.entries()) this.acknowledged.push({ offset: offset + i, value });
      await new Promise<void>((resolve) => clock.after(random.int(MAX_PAUSE_MS), resolve));
    }
  }
}
