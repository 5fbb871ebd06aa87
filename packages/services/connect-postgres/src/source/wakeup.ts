/** Lets one loop wait until something that it checks may have changed. */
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
