/**
 * The lifecycle of a client. A client starts as `open`. The first call of `close` makes it `closing`, and it ends as
 * `closed`. docs/client/states.md says what calls do in each state.
 */
import { type Clock, StateError } from '@skarab/base';

export interface ClosingSteps {
  /** Finishes the client's pending work. The close timeout may cut this step short, and its errors are ignored. */
  finish(): Promise<unknown>;
  /** Fails the remaining work and closes the connections. The state is already `closed` when this is called. */
  end(): Promise<void>;
}

export class ClientLifecycle {
  readonly #name: string;
  readonly #clock: Clock;
  readonly #ended = Promise.withResolvers<void>();
  #state: 'open' | 'closing' | 'closed' = 'open';

  /** `name` is the kind of client, such as `producer`. It is used in error messages. */
  constructor(name: string, clock: Clock) {
    this.#name = name;
    this.#clock = clock;
  }

  get isClosed(): boolean {
    return this.#state === 'closed';
  }

  /**
   * Call this at the start of a method that begins new work.
   *
   * @throws StateError once `close` has been called.
   */
  checkOpen(): void {
    if (this.#state !== 'open') throw this.#error();
  }

  /**
   * Call this at the start of a method that finishes existing work. Such methods are still allowed while the client is
   * closing.
   *
   * @throws StateError once the client is closed.
   */
  checkNotClosed(): void {
    if (this.#state === 'closed') throw this.#error();
  }

  /**
   * Closes the client. If the client is already closing, waits until it is closed. When `close` is called several
   * times, the earliest deadline applies. A timeout of 0 closes the client immediately.
   */
  async close(timeoutMs: number, steps: ClosingSteps): Promise<void> {
    const end = (): void => {
      if (this.#state === 'closed') return;
      this.#state = 'closed';
      this.#ended.resolve(steps.end());
    };
    if (timeoutMs <= 0) end();
    else if (this.#state === 'open') {
      this.#state = 'closing';
      steps.finish().then(end, end);
    }
    const timer =
      this.isClosed || timeoutMs === Number.POSITIVE_INFINITY ? undefined : this.#clock.after(timeoutMs, end);
    try {
      await this.#ended.promise;
    } finally {
      timer?.cancel();
    }
  }

  #error(): StateError {
    return new StateError(`the ${this.#name} is ${this.#state}: create another one`);
  }
}
