import { StateError } from '@skarab/base';

interface Resource {
  /** False once the resource has failed permanently. */
  readonly isUsable: boolean;
  close(): Promise<void>;
}

/**
 * Opens a resource such as a `TopicLog` on first use, so that it costs nothing on a node that never needs it. A failed
 * resource is replaced at its next use.
 */
export class OnDemand<Opened extends Resource> {
  readonly #open: () => Promise<Opened>;
  #opening: Promise<Opened> | undefined;
  #isClosed = false;

  constructor(open: () => Promise<Opened>) {
    this.#open = open;
  }

  /**
   * Resolves with the resource, and opens it if necessary.
   *
   * @throws the errors of opening it; the next call then tries again.
   */
  async get(): Promise<Opened> {
    this.#opening ??= this.#open();
    const opening = this.#opening;
    const opened = await opening.catch((error: unknown) => {
      if (this.#opening === opening) this.#opening = undefined;
      throw error;
    });
    if (opened.isUsable) return opened;
    if (this.#isClosed) throw new StateError('the service is stopping');
    if (this.#opening === opening) {
      this.#opening = undefined;
      await opened.close();
    }
    return this.get();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const opened = await this.#opening?.catch(() => undefined);
    await opened?.close();
  }
}
