/**
 * Checks passwords and throttles guessing. A burst of valid requests, or many users behind one proxy, must not be
 * mistaken for an attack.
 *
 * - The passwords from one network are checked one at a time.
 * - After too many failures, the network is blocked, and its passwords are not checked at all.
 * - A "familiar" user has authenticated from that network before. Such a user is exempt from the block, and has a
 *   separate count of failures.
 *
 * An attacker never gets a guess for free: a response reveals whether a password is right only if a wrong password
 * would have counted as a failure.
 */
import { type Clock, ConcurrencyLimit } from '@skarab/base';
import { HttpError } from '../http-error.ts';
import { FailedAttempts } from './failed-attempts.ts';
import type { UserFile } from './user-file.ts';

export interface PasswordCredentials {
  readonly username: string;
  readonly password: string;
}

type Passwords = Pick<UserFile, 'knows' | 'matches'>;

/**
 * Each run of scrypt occupies a thread of Node's pool, which is also needed to verify tokens and resolve host names.
 */
const MAX_SLOW_CHECKS = 2;
const MAX_PENDING_OF_NETWORK = 1000;
const MAX_PENDING = 10_000;
/** Beyond this many familiar users, the oldest is forgotten. */
const MAX_FAMILIAR = 100_000;

export class PasswordAuthenticator {
  readonly #users: Passwords;
  readonly #clock: Clock;
  readonly #ofNetworks = new FailedAttempts();
  readonly #ofFamiliar = new FailedAttempts();
  /** Pairs of a network and a user who has authenticated from it. */
  readonly #familiar = new Set<string>();
  /** The queue of checks for each network. */
  readonly #queues = new Map<string, ConcurrencyLimit>();
  readonly #slowChecks = new ConcurrencyLimit(MAX_SLOW_CHECKS);
  /** Requests with the same network and credentials share a check. */
  readonly #pending = new Map<string, Promise<boolean>>();

  constructor(users: Passwords, clock: Clock) {
    this.#users = users;
    this.#clock = clock;
  }

  /**
   * Returns whether the password is right.
   *
   * @throws HttpError 429 after too many wrong passwords.
   * @throws HttpError 503 if too many checks are pending.
   */
  async check(network: string, credentials: PasswordCredentials): Promise<boolean> {
    const source = `${network} ${credentials.username}`;
    const key = `${source}:${credentials.password}`;
    const pending = this.#pending.get(key);
    if (pending !== undefined) return pending;
    const isFamiliar = this.#familiar.has(source);
    if (isFamiliar) {
      this.#refuseWhileWaiting(this.#ofFamiliar, source);
      if (this.#users.knows(credentials.username, credentials.password)) return true;
    }
    const checking = isFamiliar
      ? this.#checkFamiliar(network, source, credentials)
      : this.#checkUnfamiliar(network, source, credentials);
    this.#pending.set(key, checking);
    return checking.finally(() => this.#pending.delete(key));
  }

  /**
   * Checks the password of a familiar user with the slow hash, because the password may have changed. The attempt
   * counts as failed until it succeeds, which limits concurrent guesses.
   */
  async #checkFamiliar(network: string, source: string, credentials: PasswordCredentials): Promise<boolean> {
    const takeBack = this.#ofFamiliar.add(source, this.#clock.monotonicMs());
    const isRight = await this.#matches(network, credentials);
    if (isRight) takeBack();
    return isRight;
  }

  async #checkUnfamiliar(network: string, source: string, credentials: PasswordCredentials): Promise<boolean> {
    const queue = this.#queues.get(network) ?? new ConcurrencyLimit(1);
    if (queue.pendingCount >= MAX_PENDING_OF_NETWORK || this.#pending.size >= MAX_PENDING)
      throw new HttpError(503, 'too many concurrent authentication attempts', { 'retry-after': '1' });
    this.#queues.set(network, queue);
    try {
      return await queue.run(async () => {
        this.#refuseWhileWaiting(this.#ofNetworks, network);
        const isRight =
          this.#users.knows(credentials.username, credentials.password) || (await this.#matches(network, credentials));
        if (isRight) this.#addFamiliar(source);
        return isRight;
      });
    } finally {
      if (queue.pendingCount === 0 && this.#queues.get(network) === queue) this.#queues.delete(network);
    }
  }

  async #matches(network: string, { username, password }: PasswordCredentials): Promise<boolean> {
    const isRight = await this.#slowChecks.run(() => this.#users.matches(username, password));
    if (!isRight) this.#ofNetworks.add(network, this.#clock.monotonicMs());
    return isRight;
  }

  #addFamiliar(source: string): void {
    const [oldest] = this.#familiar;
    if (this.#familiar.size >= MAX_FAMILIAR && oldest !== undefined) this.#familiar.delete(oldest);
    this.#familiar.add(source);
  }

  #refuseWhileWaiting(attempts: FailedAttempts, source: string): void {
    const waitSeconds = attempts.waitSeconds(source, this.#clock.monotonicMs());
    if (waitSeconds > 0)
      throw new HttpError(429, 'too many failed authentication attempts', { 'retry-after': String(waitSeconds) });
  }
}
