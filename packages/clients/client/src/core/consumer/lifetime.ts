/**
 * The period during which this client may work on a partition, or on a single record. It ends when the partition or the
 * record goes to another consumer.
 *
 * The `AbortSignal` is created when it is first used, because most handlers need none.
 */
export class Lifetime {
  #controller: AbortController | undefined;
  #isOver = false;

  get isOver(): boolean {
    return this.#isOver;
  }

  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      this.#controller = new AbortController();
      if (this.#isOver) this.#controller.abort();
    }
    return this.#controller.signal;
  }

  end(): void {
    this.#isOver = true;
    this.#controller?.abort();
  }
}
