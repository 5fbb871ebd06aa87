/** Posts events to a URL, in order. An event that cannot be delivered is retried at the next flush. */
import type { Logger } from '@skarab/base';
import { HttpClient } from '@skarab/http-client';

/** The maximum number of undelivered events. Beyond it, the oldest are dropped. */
const MAX_PENDING = 1000;

export class Webhook {
  /** How many requests have failed. */
  failures = 0;
  readonly #url: string;
  readonly #logger: Logger;
  readonly #client = new HttpClient({ timeoutMs: 5000, maxResponseBytes: 65_536 });
  readonly #pending: object[] = [];

  constructor(url: string, logger: Logger) {
    this.#url = url;
    this.#logger = logger;
  }

  add(event: object): void {
    if (this.#pending.push(event) <= MAX_PENDING) return;
    this.#logger.warn(
      { event: this.#pending.shift() },
      'Dropping an event, because the webhook has failed for too long',
    );
  }

  /** Posts the pending events until one fails. It never rejects. */
  async flush(signal: AbortSignal): Promise<void> {
    while (this.#pending.length > 0 && !signal.aborted) {
      const body = JSON.stringify(this.#pending[0]);
      const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body, signal };
      // Log only the error code, because the message may quote the URL, which is a secret.
      const failure = await this.#client.request(this.#url, request).then(
        ({ ok, status }) => (ok ? undefined : status),
        ({ code = 'UNKNOWN' }: { code?: string }) => code,
      );
      if (failure !== undefined) {
        this.failures++;
        this.#logger.warn({ failure }, 'The webhook has failed, and will be retried');
        return;
      }
      this.#pending.shift();
    }
  }

  close(): void {
    this.#client.close();
  }
}
