/**
 * Sets up encryption and authentication for a client's connections from the standard Kafka client properties
 * `security.protocol`, `ssl.*` and `sasl.*`.
 */
import { ConfigError, silentLogger, systemClock, systemRandom } from '@skarab/base';
import { parseSecurityConfigs, readNamedFile } from '@skarab/config';
import {
  bearerLogin,
  clientTlsContext,
  JAAS_FILE_PROPERTY,
  KerberosLogin,
  type LoginModule,
  moduleFor,
  OAuthConfigs,
  parseJaasConfig,
  plainClient,
  readJaasFile,
  type SaslClient,
  scramClient,
  scramMechanism,
  systemProperties,
  ticketCacheClient,
  usesTicketCache,
} from '@skarab/security';
import type { Dialer } from '../ports.ts';
import { tcpDialer } from './tcp-dialer.ts';
import { type ClientTls, tlsDialer } from './tls-dialer.ts';

export interface ClientSecurity {
  readonly protocol: string;
  readonly dialer: Dialer;
  /** The TLS settings, or undefined without TLS. */
  readonly tls: ClientTls | undefined;
  /** The SASL client, or undefined without SASL. */
  readonly sasl: SaslClient | undefined;
}

const ENVIRONMENT = { clock: systemClock, random: systemRandom, logger: silentLogger };
const CLIENT_CONTEXT = 'KafkaClient';
const PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'];

/** @throws ConfigError */
export function clientSecurity(properties: ReadonlyMap<string, string>): ClientSecurity {
  const protocol = (properties.get('security.protocol') ?? 'PLAINTEXT').toUpperCase();
  if (!PROTOCOLS.includes(protocol))
    throw new ConfigError('security.protocol', protocol, `must be one of ${PROTOCOLS.join(', ')}`);
  const tls = protocol.endsWith('SSL') ? clientTls(properties) : undefined;
  const sasl = protocol.startsWith('SASL') ? saslClient(properties) : undefined;
  return { protocol, tls, sasl, dialer: tls === undefined ? tcpDialer : tlsDialer(() => tls) };
}

function clientTls(properties: ReadonlyMap<string, string>): ClientTls {
  const configs = parseSecurityConfigs(properties);
  return {
    context: clientTlsContext(configs, readNamedFile, false),
    isHostVerified: configs.get('ssl.endpoint.identification.algorithm') !== '',
  };
}

function saslClient(properties: ReadonlyMap<string, string>): SaslClient {
  const name = properties.get('sasl.mechanism') ?? 'GSSAPI';
  const mechanism = scramMechanism(name);
  const module = loginModule(properties.get('sasl.jaas.config'), name);
  if (name === 'OAUTHBEARER') return oauthClient(properties, module);
  if (name === 'GSSAPI') return kerberosClient(module, properties.get('sasl.kerberos.service.name') ?? null);
  if (mechanism === undefined && name !== 'PLAIN')
    throw new ConfigError(
      'sasl.mechanism',
      name,
      'clients can authenticate with PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER and GSSAPI',
    );

  const { options } = module;
  const user = options.get('username');
  const password = options.get('password');
  if (user === undefined || password === undefined)
    throw new ConfigError('sasl.jaas.config', null, 'must set username="…" and password="…"');
  if (mechanism === undefined) return plainClient(user, password);

  const isToken = options.get('tokenauth')?.toLowerCase() === 'true';
  return scramClient({ mechanism, user, password, isToken, random: systemRandom });
}

/**
 * Returns the JAAS login module. If `sasl.jaas.config` is not set, the module is read from the JAAS file named in
 * `KAFKA_OPTS`, as in Kafka's tools.
 */
function loginModule(configured: string | undefined, mechanism: string): LoginModule {
  if (configured !== undefined) return parseJaasConfig(configured);
  const system = systemProperties(process.env);
  const modules = readJaasFile(system).get(CLIENT_CONTEXT) ?? [];
  const module = moduleFor(modules, mechanism) ?? modules[0];
  if (module !== undefined) return module;
  const text =
    `Could not find a '${CLIENT_CONTEXT}' entry in the JAAS configuration. ` +
    `System property '${JAAS_FILE_PROPERTY}' is ${system.get(JAAS_FILE_PROPERTY) ?? 'not set'}`;
  throw new ConfigError('sasl.jaas.config', null, text, text);
}

/**
 * Returns an OAUTHBEARER client for the `sasl.oauthbearer.*` and `sasl.login.*` configurations.
 *
 * @throws ConfigError
 */
export function oauthClient(properties: ReadonlyMap<string, string>, module?: LoginModule): SaslClient {
  const configs = parseSecurityConfigs(properties);
  return bearerLogin(
    new OAuthConfigs((name) => configs.get(name), module, { systemProperties: systemProperties(process.env) }),
    ENVIRONMENT,
  );
}

/**
 * Returns a GSSAPI client that uses a keytab or the tickets of kinit.
 *
 * The realm comes from krb5.conf. The file's path can be set with `java.security.krb5.conf` in `KAFKA_OPTS` or with
 * KRB5_CONFIG, and defaults to /etc/krb5.conf. If `serviceName` is null, the login module's option applies.
 *
 * @throws ConfigError
 */
export function kerberosClient(module: LoginModule, serviceName: string | null): SaslClient {
  const { KRB5_CONFIG: file } = process.env;
  const system = new Map([
    ...(file === undefined ? [] : [['java.security.krb5.conf', file] as const]),
    ...systemProperties(process.env),
  ]);
  const options = { ...ENVIRONMENT, systemProperties: system };
  if (usesTicketCache(module)) return ticketCacheClient(module, serviceName, options);
  return new KerberosLogin(module, options).client(serviceName);
}
