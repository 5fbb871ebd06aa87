/** Keeps a user's history of offsets going, whichever page is open, and for a while after the last request. */
import { KafkaError, type Logger, sleep, stackOf } from '@skarab/base';
import { HttpError } from '@skarab/http';
import type { ClusterView } from './cluster-view.ts';
import { survey } from './survey.ts';

/** The pause is at least this many times as long as a sample takes, so that a large cluster is sampled less often. */
const PAUSE_FACTOR = 10;
const MAX_PAUSE_MS = 60_000;

export interface SamplerOptions {
  readonly intervalMs: number;
  /** How long sampling goes on after the last request. */
  readonly lingerMs: number;
  readonly logger: Logger;
}

export class Sampler {
  readonly #view: ClusterView;
  readonly #options: SamplerOptions;
  #untilMs = 0;
  #isRunning = false;

  constructor(view: ClusterView, options: SamplerOptions) {
    this.#view = view;
    this.#options = options;
  }

  /** Call this for each request of the user. */
  keepGoing(): void {
    this.#untilMs = this.#view.clock.monotonicMs() + this.#options.lingerMs;
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    const { clock, closed } = this.#view;
    const { intervalMs, logger } = this.#options;
    this.#isRunning = true;

    // The first samples follow each other quickly, because a rate needs two.
    for (let [stepMs, tookMs] = [intervalMs / 8, 0]; ; stepMs = Math.min(intervalMs, 2 * stepMs)) {
      await sleep(clock, Math.max(stepMs, Math.min(MAX_PAUSE_MS, PAUSE_FACTOR * tookMs)), closed);
      const startMs = clock.monotonicMs();
      if (closed.aborted || startMs > this.#untilMs) break;
      await survey(this.#view).catch((error: unknown) => {
        // The health checks show an error of Kafka to the user.
        if (!closed.aborted && !(error instanceof KafkaError || error instanceof HttpError))
          logger.error({ error: stackOf(error) }, 'Sampling the offsets has failed');
      });
      tookMs = clock.monotonicMs() - startMs;
    }
    this.#isRunning = false;
  }
}
