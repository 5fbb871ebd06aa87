import { simulateDelay } from '../../harness/delays.ts';

/** Runs the steps 0, 1, 2 … one after the other until it is stopped. A step that has ended counts as acknowledged. */
export class Load {
  readonly name: string;
  readonly #ended: Promise<void>;
  #count = 0;
  #isStopped = false;
  #failure: Error | undefined;

  constructor(name: string, step: (number: number) => Promise<unknown>, pauseMs: number) {
    this.name = name;
    const run = async (): Promise<void> => {
      for (; !this.#isStopped; await simulateDelay(pauseMs)) {
        await step(this.#count);
        this.#count++;
      }
    };
    this.#ended = run().catch((cause: unknown) => {
      this.#failure = new Error(`the load '${name}' has failed: ${String(cause)}`, { cause });
    });
  }

  /** @throws Error if a step has failed. */
  get count(): number {
    if (this.#failure !== undefined) throw this.#failure;
    return this.#count;
  }

  /** The numbers of the acknowledged steps. */
  get numbers(): number[] {
    return Array.from({ length: this.count }, (_, number) => number);
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#ended;
  }
}
