/**
 * Parses the HTTP server's properties in a service's property file. The property names are the same as in Confluent's
 * services.
 */

import type { SecureContext } from 'node:tls';
import { type Clock, ConfigError, type Logger, silentLogger, systemClock } from '@skarab/base';
import { parseSecurityConfigs, SECURITY_PROPERTIES } from '@skarab/config';
import { readSettings } from '@skarab/config/settings';
import {
  certificatePrincipal,
  clientTlsContext,
  OAuthConfigs,
  readJaasFile,
  StoreFiles,
  signedTokens,
  systemProperties,
} from '@skarab/security';
import { Authentication } from './admission/authentication.ts';
import { NodeTrust } from './admission/node-trust.ts';
import { UserFile } from './admission/user-file.ts';
import type { HttpServerOptions } from './http-server.ts';
import { type HttpSettings, httpSettings } from './http-settings.ts';
import { ServerCertificates } from './tls/server-certificates.ts';

/** The process-level dependencies that are needed to parse the properties. */
export interface HttpEnvironment {
  /** Environment variables, which can name a JAAS file. */
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Fills in the defaults: the variables of this process, the system's clock, and no logs. */
export function completeEnvironment(given: Partial<HttpEnvironment>): HttpEnvironment {
  const { env = process.env, clock = systemClock, logger = silentLogger } = given;
  return { env, clock, logger };
}

/** The `HttpServer` options that operators configure in the same way for all services. */
export type HttpSecurity = Pick<
  HttpServerOptions,
  | 'certificates'
  | 'authentication'
  | 'cors'
  | 'callerLimits'
  | 'connectionLimits'
  | 'headers'
  | 'allowedHosts'
  | 'trustedProxies'
>;

type Properties = ReadonlyMap<string, string>;

const CLIENT_AUTH = { NONE: 'none', REQUESTED: 'requested', REQUIRED: 'required' } as const;
const LOGIN_MODULE = 'PropertyFileLoginModule';
const NO_LIMIT = Number.MAX_SAFE_INTEGER;
/**
 * Properties that only one authentication method reads. Each entry is the property name, the method, and a pattern that
 * matches the values which impose no restriction.
 */
const OF_METHOD = [
  [httpSettings.usersFile.kafkaName, 'BASIC', /^$/],
  [httpSettings.roles.kafkaName, 'BASIC', /^\**$/],
  [httpSettings.scopes.kafkaName, 'BEARER', /^$/],
  ['sasl.oauthbearer.jwks.endpoint.url', 'BEARER', /^$/],
  ['sasl.oauthbearer.expected.audience', 'BEARER', /^$/],
  ['sasl.oauthbearer.expected.issuer', 'BEARER', /^$/],
] as const;

/** Returns whether `name` is a Kafka security property that the HTTP server reads in addition to `httpSettings`. */
export function isSecurityProperty(name: string): boolean {
  if (name === 'ssl.engine.factory.class') return false;
  if (/^sasl\.oauthbearer\.allow\.unverified\.(issuer|audience)$/.test(name)) return true;
  return (
    name === 'ssl.principal.mapping.rules' || (/^(ssl|sasl\.oauthbearer)\./.test(name) && SECURITY_PROPERTIES.has(name))
  );
}

/** Creates the error for a property that is meant to restrict access, but would have no effect. */
export function withoutEffect(name: string, reason: string): ConfigError {
  const text = `${name} would have no effect, and access would be less restricted than it seems: ${reason}. Correct it or remove it.`;
  return new ConfigError(name, null, text, text);
}

/**
 * Converts the properties into options for `HttpServer`, and reads the files that they name.
 *
 * @throws ConfigError
 */
export function parseHttpProperties(
  properties: Properties,
  environment: HttpEnvironment,
): HttpSecurity & { readonly host?: string; readonly port?: number } {
  const settings = readSettings(httpSettings, properties);
  const { methods, corsOrigins, isRateLimited, requestsInFlight, maxConnections, maxConnectionsPerAddress } = settings;
  const { allowedHosts, trustedProxies } = settings;
  const listener = settings.listener === undefined ? undefined : new URL(settings.listener);
  const isSecure = listener?.protocol === 'https:';
  if (methods.includes('CERTIFICATE') && !isSecure)
    throw new ConfigError('authentication.method', 'CERTIFICATE', 'needs listeners=https://…');

  if (methods.length > 0 && !isSecure)
    environment.logger.warn({}, 'passwords and tokens of clients are not encrypted: set listeners=https://…');
  const clientAuth = clientAuthOf(settings);
  if (clientAuth !== 'none' && !isSecure)
    throw withoutEffect('ssl.client.authentication', 'client certificates need listeners=https://…');

  for (const [name, method, harmless] of OF_METHOD)
    if (!methods.includes(method) && !harmless.test(properties.get(name)?.trim() ?? ''))
      throw withoutEffect(name, `it needs authentication.method=${method}`);

  if (!isRateLimited && properties.has(httpSettings.requestsPerSecond.kafkaName))
    throw withoutEffect(httpSettings.requestsPerSecond.kafkaName, 'it needs dos.filter.enabled=true');

  return {
    ...(listener !== undefined && {
      host: listener.hostname.replace(/^\[(.*)\]$/, '$1'),
      port: Number(listener.port || (isSecure ? 443 : 80)),
    }),
    ...(isSecure && {
      certificates: new ServerCertificates({ configs: securityConfigs(properties), clientAuth, ...environment }),
    }),
    ...((methods.length > 0 || clientAuth !== 'none') && {
      authentication: authenticationOf(settings, properties, clientAuth === 'required', environment),
    }),
    ...(allowedHosts.length > 0 && { allowedHosts }),
    ...(trustedProxies.length > 0 && { trustedProxies }),
    ...(corsOrigins.length > 0 && {
      cors: { origins: corsOrigins, methods: settings.corsMethods, headers: settings.corsHeaders },
    }),
    ...((isRateLimited || requestsInFlight !== undefined) && {
      callerLimits: {
        requestsPerSecond: isRateLimited ? settings.requestsPerSecond : NO_LIMIT,
        requestsInFlight: requestsInFlight ?? NO_LIMIT,
      },
    }),
    connectionLimits: {
      ...(maxConnections > 0 && { maxConnections }),
      ...(maxConnectionsPerAddress !== undefined && { maxConnectionsPerAddress }),
    },
  };
}

/**
 * Returns the TLS context for connections to another service, with the key and the trusted CAs from the `ssl.*`
 * properties.
 *
 * @throws ConfigError
 */
export function parseClientTls(properties: Properties): SecureContext {
  return clientTlsContext(securityConfigs(properties), new StoreFiles().read, false);
}

function clientAuthOf({
  clientAuthentication,
  needsCertificate,
  methods,
}: HttpSettings): 'none' | 'requested' | 'required' {
  const clientAuth = CLIENT_AUTH[clientAuthentication ?? (needsCertificate ? 'REQUIRED' : 'NONE')];
  if (needsCertificate && clientAuth !== 'required')
    throw withoutEffect('ssl.client.auth', 'ssl.client.authentication replaces it');
  return clientAuth === 'none' && methods.includes('CERTIFICATE') ? 'requested' : clientAuth;
}

/** Client certificates identify callers only if CERTIFICATE is one of the methods, or if no method is configured. */
function authenticationOf(
  settings: HttpSettings,
  properties: Properties,
  isCertificateRequired: boolean,
  environment: HttpEnvironment,
): Authentication {
  const { clock, logger } = environment;
  const configs = securityConfigs(properties);
  const { methods, nodeSecret, realm, scopes } = settings;
  const usesCertificates = methods.length === 0 || methods.includes('CERTIFICATE');
  const oauth = new OAuthConfigs((name) => configs.get(name), undefined, {
    systemProperties: systemProperties(environment.env),
  });

  return new Authentication({
    users: methods.includes('BASIC') ? usersOf(settings, environment) : undefined,
    tokens: methods.includes('BEARER') ? signedTokens(oauth, clock, logger, scopes) : undefined,
    certificates: usesCertificates ? certificatePrincipal(configs.get('ssl.principal.mapping.rules')) : undefined,
    nodes: nodeSecret === undefined ? undefined : new NodeTrust(nodeSecret, clock),
    allowsAnonymous: methods.length === 0 && !isCertificateRequired,
    realm,
    clock,
  });
}

/**
 * Loads the user file. If `authentication.users.file` is not set, the path comes from the JAAS entry named after the
 * realm, as in Confluent's services.
 */
function usersOf({ usersFile, realm, roles }: HttpSettings, { env, clock, logger }: HttpEnvironment): UserFile {
  const { SCHEMA_REGISTRY_OPTS = '', KAFKAREST_OPTS = '', KAFKA_OPTS = '' } = env;
  const system = systemProperties({ KAFKA_OPTS: `${KAFKA_OPTS} ${KAFKAREST_OPTS} ${SCHEMA_REGISTRY_OPTS}` });
  const entry = usersFile === undefined ? readJaasFile(system).get(realm) : undefined;
  const login = entry?.find(({ name }) => name.endsWith(LOGIN_MODULE));
  const path = usersFile ?? login?.options.get('file');
  if (path === undefined) {
    const text =
      'authentication.method=BASIC needs authentication.users.file, with a line `USER: PASSWORD` for each user, ' +
      `or the entry ${realm} in the JAAS file that KAFKA_OPTS names`;
    throw new ConfigError('authentication.users.file', null, text, text);
  }
  // Kafka Connect's login module has no roles in its user file.
  return new UserFile(path, roles, clock, logger, login?.name.startsWith('org.apache.kafka.') !== true);
}

/** Omits `ssl.client.auth`, because its values in Confluent's services differ from Kafka's. */
function securityConfigs(properties: Properties): ReturnType<typeof parseSecurityConfigs> {
  return parseSecurityConfigs(new Map([...properties].filter(([name]) => name !== 'ssl.client.auth')));
}
