/**
 * Rechecks a session's password periodically, so that the session ends when the password is changed or deleted. Without
 * the recheck, the user would keep access to any cluster to which the console does not pass the password.
 */
import type { Clock } from '@skarab/base';
import { ConsoleError } from '../host/console-error.ts';

const RECHECK_MS = 10_000;
/**
 * How long a session stays valid while its password cannot be checked. Sessions must survive a short outage, because
 * that is when the console is needed most.
 */
const GRACE_MS = 300_000;

export class LoginLease {
  readonly #check: () => Promise<boolean>;
  readonly #clock: Clock;
  #state: 'valid' | 'unknown' | 'ended' = 'valid';
  #confirmedMs: number;
  #checkedMs: number;
  #checking: Promise<void> | undefined;

  /** `check` resolves with whether the password is still correct, and rejects if it cannot tell. */
  constructor(check: () => Promise<boolean>, clock: Clock) {
    this.#check = check;
    this.#clock = clock;
    this.#confirmedMs = clock.monotonicMs();
    this.#checkedMs = this.#confirmedMs;
  }

  /** @throws ConsoleError 503 if the password could not be checked for five minutes. */
  async isValid(): Promise<boolean> {
    const nowMs = this.#clock.monotonicMs();
    const isInGrace = (): boolean => nowMs - this.#confirmedMs < GRACE_MS;
    if (this.#state !== 'ended' && nowMs - this.#checkedMs >= RECHECK_MS) this.#checking ??= this.#recheck();
    // If Kafka is already known to be unavailable, a request within the grace period does not wait for the recheck,
    // which would only time out.
    if (this.#state === 'valid' || !isInGrace()) await this.#checking;
    if (this.#state === 'unknown' && !isInGrace())
      throw new ConsoleError(503, 'The first cluster cannot confirm the login.', 'Check that its brokers run.');
    return this.#state !== 'ended';
  }

  async #recheck(): Promise<void> {
    this.#state = await this.#check().then(
      (isCorrect) => (isCorrect ? 'valid' : 'ended'),
      () => 'unknown' as const,
    );
    this.#checkedMs = this.#clock.monotonicMs();
    if (this.#state === 'valid') this.#confirmedMs = this.#checkedMs;
    this.#checking = undefined;
  }
}
