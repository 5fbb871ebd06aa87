/**
 * Allocates producer IDs from blocks that the controller assigns to this broker. Requests the next block before the
 * current one is used up.
 *
 * Source: KIP-730, org.apache.kafka.coordinator.transaction.RPCProducerIdManager.
 */

/** The IDs from `first` to `first + length - 1`. */
interface ProducerIdBlock {
  readonly first: number;
  readonly length: number;
}

const PREFETCH_FRACTION = 0.9;

export class ProducerIds {
  readonly #allocate: () => Promise<ProducerIdBlock>;
  #current: ProducerIdBlock = { first: 0, length: 0 };
  #used = 0;
  /** The block after the current one, if already allocated. */
  #next: ProducerIdBlock | undefined;
  #request: Promise<void> | undefined;

  /** `allocate` requests a block from the controller. */
  constructor(allocate: () => Promise<ProducerIdBlock>) {
    this.#allocate = allocate;
  }

  /** Resolves with the next unused ID. Rejects if the allocation of a block fails. */
  async next(): Promise<number> {
    for (;;) {
      const id = this.takeNow();
      if (id !== null) return id;
      await this.whenAvailable();
    }
  }

  /** Returns the next unused ID. If no ID is available, requests a new block and returns null. */
  takeNow(): number | null {
    if (!this.#isAvailable) {
      this.#prefetch();
      return null;
    }
    const id = this.#current.first + this.#used++;
    if (this.#used >= this.#current.length * PREFETCH_FRACTION) this.#prefetch();
    return id;
  }

  /** Resolves once an ID is available. Rejects if the allocation of a block fails. */
  async whenAvailable(): Promise<void> {
    while (!this.#isAvailable) await this.#allocateNext();
  }

  get #isAvailable(): boolean {
    if (this.#used >= this.#current.length && this.#next !== undefined) {
      this.#current = this.#next;
      this.#used = 0;
      this.#next = undefined;
    }
    return this.#used < this.#current.length;
  }

  /**
   * Requests the next block in advance. Errors are ignored, because the next caller requests a block again once the
   * current block is used up.
   */
  #prefetch(): void {
    if (this.#next === undefined) this.#allocateNext().catch(() => {});
  }

  #allocateNext(): Promise<void> {
    this.#request ??= this.#allocate().then(
      (block) => {
        this.#request = undefined;
        this.#next = block;
      },
      (error: unknown) => {
        this.#request = undefined;
        throw error;
      },
    );
    return this.#request;
  }
}
