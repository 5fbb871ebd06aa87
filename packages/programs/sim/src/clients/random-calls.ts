/**
 * Calls the methods of clients in random order, mostly without waiting for them. Every call must settle, and may only
 * fail in the ways that docs/client/states.md allows.
 */
import { ClientError } from '@skarab/client';
import type { Simulation } from '../cluster/simulation.ts';

const MAX_PAUSE_MS = 300;
const SETTLE_LIMIT_MS = 120_000;
/** The errors with which the client and the kafkajs adapter reject a call in the wrong state. */
const STATE_ERRORS = ['StateError', 'KafkaJSError', 'KafkaJSNonRetriableError'];

/** The error that handlers throw on purpose. */
export const HANDLER_ERROR: Error = new Error('the handler has failed');

export class RandomCalls {
  readonly simulation: Simulation;
  readonly #pending = new Map<Promise<void>, string>();

  constructor(simulation: Simulation) {
    this.simulation = simulation;
  }

  /**
   * Returns one of the last three items at random, so that calls go to older client objects as well as to the newest.
   */
  recent<Item>(items: readonly Item[]): Item | undefined {
    const { random } = this.simulation;
    return items.at(random.next() < 0.7 ? -1 : -1 - random.int(Math.min(3, items.length)));
  }

  /** Makes `count` calls to randomly chosen actions. Each action consists of a weight and a function. */
  async run(
    count: number,
    actions: Readonly<Record<string, readonly [weight: number, call: () => unknown]>>,
  ): Promise<void> {
    const { random } = this.simulation;
    const lots = Object.entries(actions).flatMap(([name, [weight, call]]) =>
      Array.from({ length: weight }, () => ({ name, call })),
    );
    for (let i = 0; i < count; i++) {
      const { name, call } = lots[random.int(lots.length)]!;
      this.start(name, call);
      if (random.next() < 0.6) await this.simulation.pass(random.int(MAX_PAUSE_MS));
    }
  }

  start(name: string, call: () => unknown): void {
    const settled: Promise<void> = (async () => void (await call()))()
      .catch((error: unknown) => {
        const isAllowed =
          error === HANDLER_ERROR || error instanceof ClientError || STATE_ERRORS.includes((error as Error).name);
        if (!isAllowed || (error as ClientError).code === 'UNEXPECTED')
          this.simulation.violation(new Error(`${name} has failed: ${error}`, { cause: error }));
      })
      .finally(() => this.#pending.delete(settled));
    this.#pending.set(settled, name);
  }

  /** @throws Error if a call never settles. */
  async settled(): Promise<void> {
    await this.simulation
      .until('all calls have settled', () => this.#pending.size === 0, SETTLE_LIMIT_MS)
      .catch((cause: unknown) => {
        throw new Error(`still pending: ${[...this.#pending.values()]}`, { cause });
      });
  }
}
