/** A `WriteBehindStorage` writer for tests. A test can make it hang, apply its changes one at a time, and resume it. */
import type { Storage } from '../ports.ts';
import { type Change, ChangeApplier, type ChangeWriter } from '../write-behind/change.ts';

export class ManualWriter implements ChangeWriter {
  /** While this is true, changes are applied only by `step`. */
  isHanging = false;
  readonly #applier: ChangeApplier;
  #remaining: Change[] = [];
  #list = Promise.withResolvers<void>();

  constructor(disk: Storage) {
    this.#applier = new ChangeApplier(disk);
  }

  apply(changes: readonly Change[]): Promise<void> {
    this.#remaining = [...changes];
    this.#list = Promise.withResolvers();
    if (!this.isHanging) this.resume();
    return this.#list.promise;
  }

  /** Applies the next change of the current list, or reports the end of the list. */
  step(): void {
    const change = this.#remaining.shift();
    try {
      if (change === undefined) this.#list.resolve();
      else this.#applier.apply(change);
    } catch (error) {
      this.#remaining = [];
      this.#list.reject(error);
    }
  }

  resume(): void {
    this.isHanging = false;
    while (this.#remaining.length > 0) this.step();
    this.step();
  }

  async close(): Promise<void> {}
}
