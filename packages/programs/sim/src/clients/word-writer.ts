/**
 * Writes random words to a topic, each with a key of its own.
 */
import type { Simulation } from '../cluster/simulation.ts';
import { RunningClient } from './running-client.ts';

const WORDS = 8;
const MAX_PAUSE_MS = 300;

export class WordWriter extends RunningClient {
  readonly written: { readonly key: string; readonly word: string }[] = [];
  readonly #topic: string;

  constructor(simulation: Simulation, process: number, topic: string) {
    super(simulation, process);
    this.#topic = topic;
  }

  protected async run(): Promise<void> {
    const { random } = this.simulation;
    const producer = this.client.kafka().producer();
    while (!this.isStopped) {
      const key = String(this.written.length);
      const word = `word${random.int(WORDS)}`;
      await producer.send({ topic: this.#topic, key, value: word });
      this.written.push({ key, word });
      await this.client.pause(random.int(MAX_PAUSE_MS));
    }
    await producer.close();
  }
}
