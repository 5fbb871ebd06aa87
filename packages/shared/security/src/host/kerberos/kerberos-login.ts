/**
 * A Kerberos login that uses the keytab of a JAAS login module. It authenticates clients that connect to this node, and
 * also authenticates this node when it connects to other nodes.
 *
 * The keytab is read at each authentication, so that its keys can be rotated.
 * Source: com.sun.security.auth.module.Krb5LoginModule.
 */

import { type Clock, ConfigError, KafkaError, type Logger, type Random } from '@skarab/base';
import { readNamedFile } from '@skarab/config';
import type { LoginModule } from '../../core/jaas.ts';
import { gssapiExchange, RequestReplays } from '../../core/kerberos/gssapi-exchange.ts';
import { type KeytabEntry, newestKeys, parseKeytab } from '../../core/kerberos/keytab.ts';
import { principalRules } from '../../core/kerberos/principal-rules.ts';
import type { SaslClient } from '../../sasl-client.ts';
import type { SaslExchange } from '../../sasl-mechanism.ts';
import { gssapiClient } from './gssapi-client.ts';
import { Krb5Conf } from './krb5-conf.ts';

export interface KerberosLoginOptions {
  readonly systemProperties: ReadonlyMap<string, string>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

const CONFOUNDER_BYTES = 16;
/**
 * All listeners of the process share one replay cache, because an AP-REQ that an attacker has recorded on one listener
 * is valid on all listeners with the same principal.
 */
const replays = new RequestReplays();

export class KerberosLogin {
  readonly #options: KerberosLoginOptions;
  readonly #conf: Krb5Conf;
  readonly #module: LoginModule | undefined;
  /** The principal, including its realm. */
  readonly #principal: string;
  readonly #keytab: () => KeytabEntry[];

  /** @throws ConfigError if the keytab has no keys of the principal. */
  constructor(module: LoginModule | undefined, options: KerberosLoginOptions) {
    const file = module?.options.get('keyTab')?.replace(/^FILE:/i, '');
    const principal = module?.options.get('principal');
    if (file === undefined || principal === undefined)
      throw new ConfigError(
        'sasl.jaas.config',
        null,
        '',
        'GSSAPI needs a login module with the options keyTab and principal',
      );
    this.#options = options;
    this.#module = module;
    this.#conf = new Krb5Conf(options.systemProperties);
    this.#principal = principal.includes('@') ? principal : `${principal}@${this.#conf.defaultRealm}`;
    this.#keytab = () => parseKeytab(readNamedFile(file));
    if (!checked(this.#keytab).some((entry) => entry.principal === this.#principal))
      throw new ConfigError('sasl.jaas.config', null, '', `${file} has no keys of ${this.#principal}`);
  }

  /**
   * Returns a function that begins the exchange with a client. `rules` are those of
   * `sasl.kerberos.principal.to.local.rules`.
   *
   * @throws ConfigError for a malformed rule.
   */
  exchanges(rules: readonly string[]): () => SaslExchange {
    const { clock, random, logger } = this.#options;
    const userOf = checked(() => principalRules(this.#conf.defaultRealm, rules));
    const permittedTypes = this.#conf.encryptionTypes('permitted_enctypes');
    return () =>
      gssapiExchange({
        keytab: this.#keytab,
        service: this.#principal,
        permittedTypes,
        userOf,
        replays,
        newConfounder: () => random.bytes(CONFOUNDER_BYTES),
        nowMs: () => clock.nowMs(),
        onRejected: (reason) => logger.debug({ reason }, 'Kerberos login rejected'),
      });
  }

  /**
   * Returns the SASL client for connections to nodes. `serviceName` is `sasl.kerberos.service.name`.
   *
   * @throws ConfigError if no service name is configured.
   */
  client(serviceName: string | null): SaslClient {
    const [client = '', realm = ''] = this.#principal.split('@');
    const types = this.#conf.encryptionTypes('default_tkt_enctypes');
    return gssapiClient({
      credential: () => ({ client, realm, keys: newestKeys(this.#keytab(), this.#principal, types) }),
      serviceName: resolveServiceName(this.#module, serviceName),
      conf: this.#conf,
      ...this.#options,
    });
  }
}

/**
 * Returns the Kerberos service name, such as `kafka` in the broker principal `kafka/host`. `configured` is the value of
 * `sasl.kerberos.service.name`.
 *
 * @throws ConfigError if neither that setting nor the login module has a service name.
 */
export function resolveServiceName(module: LoginModule | undefined, configured: string | null): string {
  const name = configured ?? module?.options.get('serviceName');
  if (name !== undefined) return name;
  const text = 'No serviceName defined in either JAAS or Kafka config';
  throw new ConfigError('sasl.kerberos.service.name', null, text, text);
}

function checked<Result>(load: () => Result): Result {
  try {
    return load();
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (!(error instanceof KafkaError) && code === undefined) throw error;
    throw new ConfigError('sasl.jaas.config', null, '', message);
  }
}
