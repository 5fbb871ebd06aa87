/**
 * The part of a service's property file that concerns its HTTP server, with the names of Confluent's services.
 */

import type { SecureContext } from 'node:tls';
import { type Clock, ConfigError, type Logger } from '@skarab/base';
import { parseSecurityConfigs, SECURITY_PROPERTIES } from '@skarab/config';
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
import type { CallerLimits } from './admission/caller-limits.ts';
import type { CorsRules } from './admission/cors.ts';
import { NodeTrust } from './admission/node-trust.ts';
import { UserFile } from './admission/user-file.ts';
import type { HttpServerOptions } from './http-server.ts';
import { booleanOf, withoutEffect } from './restricting-properties.ts';
import { ServerCertificates } from './tls/server-certificates.ts';

/** What parsing the properties needs from the process. */
export interface HttpEnvironment {
  /** Environment variables, which can name a JAAS file. */
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The options of a server that operators configure in the same way for all services. */
export type HttpSecurity = Pick<
  HttpServerOptions,
  'certificates' | 'authentication' | 'cors' | 'callerLimits' | 'connectionLimits'
>;

type Properties = ReadonlyMap<string, string>;

const METHODS = ['BASIC', 'BEARER', 'CERTIFICATE'] as const;
const CLIENT_AUTH = { NONE: 'none', REQUESTED: 'requested', REQUIRED: 'required' } as const;
const LOGIN_MODULE = 'PropertyFileLoginModule';
const DEFAULT_REQUESTS_PER_SECOND = '25';
const NO_LIMIT = Number.MAX_SAFE_INTEGER;
const MIN_SECRET_LENGTH = 16;
const KNOWN = new Set([
  'listeners',
  'authentication.method',
  'authentication.realm',
  'authentication.roles',
  'authentication.scopes',
  'authentication.users.file',
  'access.control.allow.origin',
  'access.control.allow.methods',
  'access.control.allow.headers',
  'dos.filter.enabled',
  'dos.filter.max.requests.per.connection.per.sec',
  'inter.instance.secret',
  'max.connections.per.ip',
  'max.requests.in.flight.per.caller',
  'server.connection.limit',
  'ssl.client.auth',
  'ssl.client.authentication',
  'ssl.principal.mapping.rules',
]);
/** Properties that only one authentication method reads: the name, the method, and a pattern for the values that restrict nothing. */
const OF_METHOD = [
  ['authentication.users.file', 'BASIC', /^$/],
  ['authentication.roles', 'BASIC', /^\**$/],
  ['authentication.scopes', 'BEARER', /^$/],
  ['sasl.oauthbearer.jwks.endpoint.url', 'BEARER', /^$/],
] as const;

/** Whether a property has an effect on the HTTP server. */
export function isHttpProperty(name: string): boolean {
  if (name === 'ssl.engine.factory.class') return false;
  return KNOWN.has(name) || (/^(ssl|sasl\.oauthbearer)\./.test(name) && SECURITY_PROPERTIES.has(name));
}

/** Converts the properties into options for `HttpServer`, and reads the files that they name. Errors: ConfigError. */
export function parseHttpProperties(
  properties: Properties,
  environment: HttpEnvironment,
): HttpSecurity & { readonly host?: string; readonly port?: number } {
  const listener = listenerOf(properties);
  const methods = methodsOf(properties);
  const isSecure = listener?.protocol === 'https:';
  if (methods.includes('CERTIFICATE') && !isSecure)
    throw new ConfigError('authentication.method', 'CERTIFICATE', 'needs listeners=https://…');
  if (methods.length > 0 && !isSecure)
    environment.logger.warn({}, 'passwords and tokens of clients are not encrypted: set listeners=https://…');
  const clientAuth = clientAuthOf(properties, methods.includes('CERTIFICATE'));
  if (clientAuth !== 'none' && !isSecure)
    throw withoutEffect('ssl.client.authentication', 'client certificates need listeners=https://…');
  for (const [name, method, harmless] of OF_METHOD)
    if (!methods.includes(method) && !harmless.test(properties.get(name)?.trim() ?? ''))
      throw withoutEffect(name, `it needs authentication.method=${method}`);
  const connectionLimits = connectionLimitsOf(properties);
  const cors = corsOf(properties);
  const callerLimits = callerLimitsOf(properties);
  return {
    ...(listener !== undefined && {
      host: listener.hostname.replace(/^\[(.*)\]$/, '$1'),
      port: Number(listener.port || (isSecure ? 443 : 80)),
    }),
    ...(isSecure && {
      certificates: new ServerCertificates({ configs: securityConfigs(properties), clientAuth, ...environment }),
    }),
    ...((methods.length > 0 || (isSecure && clientAuth !== 'none')) && {
      authentication: authenticationOf(properties, methods, clientAuth === 'required', environment),
    }),
    ...(cors !== undefined && { cors }),
    ...(callerLimits !== undefined && { callerLimits }),
    ...(connectionLimits !== undefined && { connectionLimits }),
  };
}

/** Returns the TLS context for connections to another service, with the key and trusted issuers from the properties `ssl.*`. Errors: ConfigError. */
export function parseClientTls(properties: Properties): SecureContext {
  return clientTlsContext(securityConfigs(properties), new StoreFiles().read, false);
}

function listenerOf(properties: Properties): URL | undefined {
  const text = properties.get('listeners');
  if (text === undefined) return undefined;
  const url = URL.parse(text);
  if (url !== null && /^https?:$/.test(url.protocol)) return url;
  throw new ConfigError('listeners', text, 'must be one address, such as http://0.0.0.0:8081 or https://0.0.0.0:8081');
}

function methodsOf(properties: Properties): readonly (typeof METHODS)[number][] {
  const name = 'authentication.method';
  return listOf(properties, name, 'NONE')
    .filter((word) => word.toUpperCase() !== 'NONE')
    .map((word) => {
      const method = METHODS.find((known) => known === word.toUpperCase());
      if (method !== undefined) return method;
      throw new ConfigError(name, word, `must be NONE, or some of ${METHODS.join(', ')}`);
    });
}

/** Reads `ssl.client.authentication`, or its former name `ssl.client.auth`, whose values are true and false. */
function clientAuthOf(properties: Properties, isNeeded: boolean): 'none' | 'requested' | 'required' {
  const name = 'ssl.client.authentication';
  const former = booleanOf(properties, 'ssl.client.auth', false) ? 'REQUIRED' : 'NONE';
  const text = (properties.get(name) ?? former).trim().toUpperCase();
  const clientAuth = CLIENT_AUTH[text as keyof typeof CLIENT_AUTH];
  if (clientAuth === undefined)
    throw new ConfigError(name, text, `must be one of ${Object.keys(CLIENT_AUTH).join(', ')}`);
  if (former === 'REQUIRED' && clientAuth !== 'required') throw withoutEffect('ssl.client.auth', `${name} replaces it`);
  return clientAuth === 'none' && isNeeded ? 'requested' : clientAuth;
}

/** Client certificates identify callers only if CERTIFICATE is one of the methods, or if no method is configured. */
function authenticationOf(
  properties: Properties,
  methods: readonly (typeof METHODS)[number][],
  isCertificateRequired: boolean,
  environment: HttpEnvironment,
): Authentication {
  const { clock, logger } = environment;
  const configs = securityConfigs(properties);
  const secret = properties.get('inter.instance.secret');
  if (secret !== undefined && secret.length < MIN_SECRET_LENGTH)
    throw new ConfigError('inter.instance.secret', '[hidden]', `needs at least ${MIN_SECRET_LENGTH} characters`);
  const realm = properties.get('authentication.realm') ?? 'Skarab';
  const scopes = listOf(properties, 'authentication.scopes', '');
  const usesCertificates = methods.length === 0 || methods.includes('CERTIFICATE');
  const oauth = new OAuthConfigs((name) => configs.get(name), undefined, undefined);
  return new Authentication({
    users: methods.includes('BASIC') ? usersOf(properties, realm, environment) : undefined,
    tokens: methods.includes('BEARER') ? signedTokens(oauth, clock, logger, scopes) : undefined,
    certificates: usesCertificates ? certificatePrincipal(configs.get('ssl.principal.mapping.rules')) : undefined,
    nodes: secret === undefined ? undefined : new NodeTrust(secret, clock),
    allowsAnonymous: methods.length === 0 && !isCertificateRequired,
    realm,
    clock,
  });
}

/** Without `authentication.users.file`, this finds the file as Confluent's services do: in the JAAS entry that is named after the realm. */
function usersOf(properties: Properties, realm: string, { env, clock, logger }: HttpEnvironment): UserFile {
  const { SCHEMA_REGISTRY_OPTS = '', KAFKAREST_OPTS = '', KAFKA_OPTS = '' } = env;
  const system = systemProperties({ KAFKA_OPTS: `${KAFKA_OPTS} ${KAFKAREST_OPTS} ${SCHEMA_REGISTRY_OPTS}` });
  const path =
    properties.get('authentication.users.file') ??
    readJaasFile(system)
      .get(realm)
      ?.find(({ name }) => name.endsWith(LOGIN_MODULE))
      ?.options.get('file');
  if (path === undefined) {
    const text =
      'authentication.method=BASIC needs authentication.users.file, with a line `USER: PASSWORD` for each user';
    throw new ConfigError('authentication.users.file', null, text, text);
  }
  return new UserFile(path, listOf(properties, 'authentication.roles', '*'), clock, logger);
}

function corsOf(properties: Properties): CorsRules | undefined {
  const origins = listOf(properties, 'access.control.allow.origin', '');
  if (origins.length === 0) return undefined;
  return {
    origins,
    methods: listOf(properties, 'access.control.allow.methods', 'GET,POST,HEAD'),
    headers: listOf(properties, 'access.control.allow.headers', 'X-Requested-With,Content-Type,Accept,Origin'),
  };
}

function callerLimitsOf(properties: Properties): CallerLimits | undefined {
  const isRateLimited = booleanOf(properties, 'dos.filter.enabled', false);
  const inFlight = 'max.requests.in.flight.per.caller';
  if (!isRateLimited && !properties.has(inFlight)) return undefined;
  const rate = 'dos.filter.max.requests.per.connection.per.sec';
  return {
    requestsPerSecond: isRateLimited ? countOf(properties, rate, DEFAULT_REQUESTS_PER_SECOND) : NO_LIMIT,
    requestsInFlight: properties.has(inFlight) ? countOf(properties, inFlight, '') : NO_LIMIT,
  };
}

function connectionLimitsOf(properties: Properties): HttpSecurity['connectionLimits'] {
  const [total, ofAddress] = ['server.connection.limit', 'max.connections.per.ip'];
  // Confluent's default is 0, which here leaves the service's own limit in place.
  const hasTotal = (properties.get(total)?.trim() ?? '0') !== '0';
  if (!hasTotal && !properties.has(ofAddress)) return undefined;
  return {
    ...(hasTotal && { maxConnections: countOf(properties, total, '') }),
    ...(properties.has(ofAddress) && { maxConnectionsPerAddress: countOf(properties, ofAddress, '') }),
  };
}

function countOf(properties: Properties, name: string, fallback: string): number {
  const text = properties.get(name) ?? fallback;
  const count = Number(text);
  if (Number.isInteger(count) && count > 0) return count;
  throw new ConfigError(name, text, 'must be a positive integer');
}

function listOf(properties: Properties, name: string, fallback: string): string[] {
  const words = (properties.get(name) ?? fallback).split(',').map((word) => word.trim());
  return words.filter((word) => word !== '');
}

/** Omits `ssl.client.auth`, because its values in Confluent's services differ from Kafka's. */
function securityConfigs(properties: Properties): ReturnType<typeof parseSecurityConfigs> {
  return parseSecurityConfigs(new Map([...properties].filter(([name]) => name !== 'ssl.client.auth')));
}
