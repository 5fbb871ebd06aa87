/** Checks the password of a session again and again, so that the session ends with it, also in clusters that never see it. */
import type { Clock } from '@skarab/base';
import { Refusal } from '../host/failure.ts';

const RECHECK_MS = 10_000;
/** How long a session goes on while its password cannot be checked. The console is needed most during an outage. */
const GRACE_MS = 300_000;

export class LoginLease {
  readonly #check: () => Promise<boolean>;
  readonly #clock: Clock;
  #state: 'valid' | 'unknown' | 'ended' = 'valid';
  #confirmedMs: number;
  #checkedMs: number;
  #checking: Promise<void> | undefined;

  /** `check` resolves with whether the password is still right, and rejects if that is unknown. */
  constructor(check: () => Promise<boolean>, clock: Clock) {
    this.#check = check;
    this.#clock = clock;
    this.#confirmedMs = clock.monotonicMs();
    this.#checkedMs = this.#confirmedMs;
  }

  /** @throws Refusal 503 if the password could not be checked for five minutes. */
  async isValid(): Promise<boolean> {
    const nowMs = this.#clock.monotonicMs();
    const isInGrace = (): boolean => nowMs - this.#confirmedMs < GRACE_MS;
    if (this.#state !== 'ended' && nowMs - this.#checkedMs >= RECHECK_MS) this.#checking ??= this.#recheck();
    // During a known outage, requests do not wait for each attempt to time out.
    if (this.#state === 'valid' || !isInGrace()) await this.#checking;
    if (this.#state === 'unknown' && !isInGrace())
      throw new Refusal(503, 'The first cluster cannot confirm the login.', 'Check that its brokers run.');
    return this.#state !== 'ended';
  }

  async #recheck(): Promise<void> {
    this.#state = await this.#check().then(
      (isRight) => (isRight ? 'valid' : 'ended'),
      () => 'unknown' as const,
    );
    this.#checkedMs = this.#clock.monotonicMs();
    if (this.#state === 'valid') this.#confirmedMs = this.#checkedMs;
    this.#checking = undefined;
  }
}
