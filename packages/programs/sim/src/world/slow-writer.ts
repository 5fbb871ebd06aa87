/**
 * Simulates the writer that each log directory has. Changes reach the disk one by one,
 * so the node can be killed between any two changes.
 */
import { type Clock, sleep } from '@skarab/base';
import { type Change, ChangeApplier, type ChangeWriter, type Storage } from '@skarab/storage';

export class SlowWriter implements ChangeWriter {
  readonly #applier: ChangeApplier;
  readonly #clock: Clock;
  readonly #delayMs: () => number;

  /** `delayMs` returns how long the next change takes. */
  constructor(disk: Storage, clock: Clock, delayMs: () => number) {
    this.#applier = new ChangeApplier(disk);
    this.#clock = clock;
    this.#delayMs = delayMs;
  }

  async apply(changes: readonly Change[]): Promise<void> {
    for (const change of changes) {
      await sleep(this.#clock, this.#delayMs());
      this.#applier.apply(change);
    }
  }

  async close(): Promise<void> {}
}
