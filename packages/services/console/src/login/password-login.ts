/** Logs Kafka's own users in. The first cluster judges the password. */
import { type Clock, ConcurrencyLimit, ConfigError, KafkaError } from '@skarab/base';
import { FailedAttempts } from '@skarab/http';
import { USER_TYPE } from '@skarab/security';
import type { PasswordMechanism } from '@skarab/service/callers';
import type { ClusterOptions } from '../host/cluster.ts';
import { Refusal } from '../host/failure.ts';
import type { Login } from './sessions.ts';

/** A mechanism that is not enabled, and a certificate that is not trusted, fail an authentication too. */
const isWrongPassword = (error: unknown): boolean =>
  error instanceof KafkaError && (error.code === 'SASL_AUTHENTICATION_FAILED' || isWrongPassword(error.cause));

export class PasswordLogin {
  readonly #cluster: ClusterOptions;
  readonly #clock: Clock;
  readonly #attempts = new FailedAttempts();
  readonly #limit = new ConcurrencyLimit(8);

  /** Errors: ConfigError. */
  constructor(cluster: ClusterOptions, clock: Clock) {
    if (cluster.userMechanism === 'NONE')
      throw new ConfigError(
        'user.mechanism',
        'NONE',
        'must be PLAIN or SCRAM, because the first cluster checks the passwords',
      );
    this.#cluster = cluster;
    this.#clock = clock;
  }

  /** Errors: Refusal 401, 429, 502; KafkaError. */
  async logIn(username: string, password: string, network: string): Promise<Login> {
    const nowMs = this.#clock.monotonicMs();
    const seconds = this.#attempts.waitSeconds(network, nowMs);
    if (seconds > 0) throw new Refusal(429, 'There were too many wrong passwords.', `Try again in ${seconds} seconds.`);
    // The attempt counts before its check, so that guesses cannot be sent side by side.
    const forgive = this.#attempts.add(network, nowMs);
    try {
      await this.#limit.run(() => this.#check(username, password));
    } catch (error) {
      if (isWrongPassword(error)) throw new Refusal(401, 'The name or the password is wrong.');
      if (error instanceof KafkaError && error.code === 'AUTHENTICATION')
        throw new Refusal(502, error.message, 'Check user.mechanism and client.ssl.* of the console.');
      forgive();
      throw error;
    }
    forgive();
    const caller = {
      principal: { type: USER_TYPE, name: username },
      credentials: { kind: 'password', username, password },
    } as const;
    return { user: username, caller: async () => caller };
  }

  async #check(username: string, password: string): Promise<void> {
    const { kafka, userMechanism } = this.#cluster;
    await using admin = kafka.withLogin({ mechanism: userMechanism as PasswordMechanism, username, password }).admin();
    await admin.describeCluster();
  }
}
