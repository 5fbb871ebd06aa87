/** Measures the round-trip time to a cluster. */
import { sleep } from '@skarab/base';
import type { Admin } from '@skarab/client';
import type { MirrorContext } from '../clients.ts';

const FIRST_SAMPLES = 3;
const KEPT_SAMPLES = 5;
const INTERVAL_MS = 10_000;

export class RoundTrip {
  readonly #context: MirrorContext;
  readonly #admin: Admin;
  #samplesMs: number[] = [];

  constructor(context: MirrorContext, admin: Admin) {
    this.#context = context;
    this.#admin = admin;
  }

  /**
   * The minimum of the recent samples, or 0 if there are none. The minimum is the best estimate, because load only ever
   * adds delay.
   */
  get ms(): number {
    return this.#samplesMs.length === 0 ? 0 : Math.min(...this.#samplesMs);
  }

  /**
   * Resolves after the first samples, and keeps sampling until the task stops. Never rejects, because other requests
   * already report an unavailable cluster.
   */
  async start(): Promise<void> {
    for (let count = 0; count < FIRST_SAMPLES; count++) if (!(await this.#sample())) break;
    void this.#keepSampling();
  }

  async #keepSampling(): Promise<void> {
    const { clock, signal } = this.#context;
    while (!signal.aborted) {
      await sleep(clock, INTERVAL_MS, signal);
      await this.#sample();
    }
  }

  async #sample(): Promise<boolean> {
    const { clock, signal } = this.#context;
    const startMs = clock.monotonicMs();
    try {
      await this.#admin.describeCluster({ signal, timeoutMs: INTERVAL_MS });
    } catch {
      return false;
    }
    this.#samplesMs = [...this.#samplesMs, clock.monotonicMs() - startMs].slice(-KEPT_SAMPLES);
    return true;
  }
}
