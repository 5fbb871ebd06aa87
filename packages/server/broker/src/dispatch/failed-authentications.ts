/**
 * Logs failed authentications. The first failure is logged immediately. After that, at most one line is logged every
 * ten seconds, because clients with a wrong password retry constantly.
 */
import { type Clock, type Logger, listed } from '@skarab/base';
import type { AuthenticationSource } from './authentication-step.ts';

const INTERVAL_MS = 10_000;
const MAX_CLIENTS = 1000;
/** Reasons are truncated, because they can quote what the client has sent. */
const MAX_REASON_LENGTH = 300;

export class FailedAuthentications {
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** Counts the failures that have not been logged yet, for each address and reason. */
  readonly #failures = new Map<string, number>();
  #isWaiting = false;

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  add({ remoteAddress, listenerName }: AuthenticationSource, reason: string): void {
    const client = `${remoteAddress} on ${listenerName}: ${reason.slice(0, MAX_REASON_LENGTH)}`;
    if (this.#failures.size < MAX_CLIENTS) this.#failures.set(client, (this.#failures.get(client) ?? 0) + 1);
    if (!this.#isWaiting) this.#log();
  }

  #log(): void {
    this.#isWaiting = this.#failures.size > 0;
    if (!this.#isWaiting) return;
    const clients = Array.from(this.#failures, ([client, count]) =>
      count === 1 ? client : `${client} (${count} times)`,
    );
    this.#logger.warn({ clients: listed(clients) }, 'failed logins');
    this.#failures.clear();
    this.#clock.after(INTERVAL_MS, () => this.#log());
  }
}
