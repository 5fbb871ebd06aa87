/**
 * A process that writes slow transactions to one partition, so that they span segments. Each value says whether its
 * transaction will be aborted.
 */
import type { Simulation } from '../cluster/simulation.ts';
import { RunningClient } from './running-client.ts';
import { ProducerFencedError, TransactionAbortableError, TransactionalProducer } from './transactional-producer.ts';

/** The suffix of the values in transactions that will be aborted. */
export const DOOMED = '-doomed';

const OPTIONS = { timeoutMs: 10_000, transactionVersion: 2 };
const MAX_PAUSE_MS = 300;

export class TransactionWriter extends RunningClient {
  /** The values of the transactions whose commit was acknowledged. */
  readonly committed: string[] = [];
  readonly #topic: string;
  readonly #producer: TransactionalProducer;
  #count = 0;

  constructor(simulation: Simulation, process: number, topic: string) {
    super(simulation, process);
    this.#topic = topic;
    this.#producer = new TransactionalProducer(this.client.cluster, `writer${process}`, OPTIONS);
  }

  protected async run(): Promise<void> {
    for (let isOpen = true; isOpen; ) {
      try {
        await this.#producer.initialize();
        while (!this.isStopped) await this.#transact();
        isOpen = false;
      } catch (error) {
        if (!(error instanceof ProducerFencedError || error instanceof TransactionAbortableError)) throw error;
      }
    }
  }

  async #transact(): Promise<void> {
    const { random } = this.simulation;
    const commits = random.int(2) === 0;
    const values: string[] = [];
    for (let left = 1 + random.int(5); left > 0; left--) {
      values.push(`${this.#producer.transactionalId}-${this.#count++}${commits ? '' : DOOMED}`);
      await this.#producer.send(this.#topic, 0, values.slice(-1));
      await this.client.pause(random.int(MAX_PAUSE_MS));
    }
    await this.#producer.end(commits);
    if (commits) this.committed.push(...values);
  }
}
