/** A condition variable for a single waiter: the loop waits, and any event that may give it work calls `notify`. */
export class Wakeup {
  #resolve: (() => void) | undefined;

  /** Ends the current wait, if there is one. */
  readonly notify = (): void => {
    this.#resolve?.();
    this.#resolve = undefined;
  };

  wait(): Promise<void> {
    return new Promise((resolve) => {
      this.#resolve = resolve;
    });
  }
}
