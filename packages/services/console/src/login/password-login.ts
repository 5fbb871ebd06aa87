/** Logs users in with their Kafka username and password, which are checked by authenticating to the first cluster. */
import { type Clock, ConcurrencyLimit, ConfigError, KafkaError } from '@skarab/base';
import { PasswordAuthenticator } from '@skarab/http';
import { USER_TYPE } from '@skarab/security';
import type { PasswordMechanism } from '@skarab/service/callers';
import type { ClusterOptions } from '../host/cluster.ts';
import { ConsoleError } from '../host/console-error.ts';
import { LoginLease } from './login-lease.ts';
import type { Login } from './sessions.ts';

/**
 * Whether the broker has rejected the password. Other authentication failures, such as a disabled mechanism or an
 * untrusted certificate, do not count.
 */
const isWrongPassword = (error: unknown): boolean =>
  error instanceof KafkaError && (error.code === 'SASL_AUTHENTICATION_FAILED' || isWrongPassword(error.cause));

export class PasswordLogin {
  readonly #cluster: ClusterOptions;
  readonly #clock: Clock;
  readonly #logins: PasswordAuthenticator;
  readonly #limit = new ConcurrencyLimit(8);

  /** @throws ConfigError if the first cluster has `user.mechanism=NONE`. */
  constructor(cluster: ClusterOptions, clock: Clock) {
    if (cluster.userMechanism === 'NONE')
      throw new ConfigError(
        'user.mechanism',
        'NONE',
        'must be PLAIN or SCRAM, because the first cluster checks the passwords',
      );
    this.#cluster = cluster;
    this.#clock = clock;
    this.#logins = new PasswordAuthenticator(
      { knows: () => false, matches: (...login) => this.#matches(...login) },
      clock,
    );
  }

  /**
   * Checks the password, and resolves with the new login.
   *
   * @throws ConsoleError 401, 502.
   * @throws HttpError 429, 503.
   * @throws KafkaError
   */
  async logIn(username: string, password: string, network: string): Promise<Login> {
    const isCorrect = await this.#logins.check(network, { username, password }).catch((error: unknown) => {
      if (!(error instanceof KafkaError && error.code === 'AUTHENTICATION')) throw error;
      throw new ConsoleError(502, error.message, 'Check user.mechanism and client.ssl.* of the console.');
    });
    if (!isCorrect) throw new ConsoleError(401, 'The name or the password is wrong.');

    const caller = {
      principal: { type: USER_TYPE, name: username },
      credentials: { kind: 'password', username, password },
    } as const;
    const lease = new LoginLease(() => this.#limit.run(() => this.#matches(username, password)), this.#clock);
    return { user: username, caller: async () => ((await lease.isValid()) ? caller : undefined) };
  }

  async #matches(username: string, password: string): Promise<boolean> {
    const { kafka, userMechanism } = this.#cluster;
    await using admin = kafka.withSasl({ mechanism: userMechanism as PasswordMechanism, username, password }).admin();
    try {
      await admin.describeCluster();
      return true;
    } catch (error) {
      if (isWrongPassword(error)) return false;
      throw error;
    }
  }
}
