/**
 * Checks whether Kafka responds, for `/readyz`. It sends at most one request every 5 seconds, however many probes
 * arrive.
 */
import type { Clock, Logger } from '@skarab/base';
import type { Admin } from '@skarab/client';

interface KafkaHealthOptions {
  /** Returns the service's own admin client. */
  readonly admin: () => Pick<Admin, 'describeCluster'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** How long a result is cached. It is longer than a check's timeout, so checks never overlap. */
const VALID_MS = 5000;
const TIMEOUT_MS = 3000;

export class KafkaHealth {
  readonly #options: KafkaHealthOptions;
  #outcome: Promise<string | undefined> = Promise.resolve(undefined);
  #expiresMs = Number.NEGATIVE_INFINITY;

  constructor(options: KafkaHealthOptions) {
    this.#options = options;
  }

  /** Resolves with the reason why Kafka cannot be reached, or with undefined if it responds. It never rejects. */
  reasonNotReady(): Promise<string | undefined> {
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs >= this.#expiresMs) {
      this.#expiresMs = nowMs + VALID_MS;
      this.#outcome = this.#check();
    }
    return this.#outcome;
  }

  async #check(): Promise<string | undefined> {
    const { admin, logger } = this.#options;
    try {
      await admin().describeCluster({ timeoutMs: TIMEOUT_MS });
      return undefined;
    } catch (error) {
      // Anyone can read the `/readyz` response, so it includes only the error's code. The message may name addresses,
      // so it goes only to the log.
      logger.warn({ error: String(error) }, 'Kafka cannot be reached');
      return `Kafka cannot be reached: ${(error as { readonly code?: string }).code}`;
    }
  }
}
