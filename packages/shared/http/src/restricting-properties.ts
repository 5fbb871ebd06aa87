/** Makes sure that a property meant to restrict access takes effect, or else the service does not start. Other ignored properties only cause a warning. */
import { ConfigError } from '@skarab/base';
import { misspelledName } from '@skarab/config';

type Properties = ReadonlyMap<string, string>;

/** The restricting properties that all services support. A misspelling of one of these names prevents the start. */
const RESTRICTING = [
  'authentication.method',
  'authentication.roles',
  'authentication.scopes',
  'authentication.users.file',
  'dos.filter.enabled',
  'dos.filter.max.requests.per.connection.per.sec',
  'max.connections.per.ip',
  'max.requests.in.flight.per.caller',
  'sasl.oauthbearer.expected.audience',
  'sasl.oauthbearer.expected.issuer',
  'server.connection.limit',
  'ssl.cipher.suites',
  'ssl.client.auth',
  'ssl.client.authentication',
  'ssl.enabled.protocols',
  'ssl.principal.mapping.rules',
  'ssl.truststore.location',
];

const CLASSES = 'Java classes cannot be loaded';
const MISSING = 'this service lacks that feature';
/** The restricting properties of Confluent's services and plugins that are not supported: the name, the values that restrict nothing, and the reason. */
const UNSUPPORTED: readonly (readonly [name: RegExp, harmless: RegExp, reason: string])[] = [
  [/resource\.extension\.class(es)?$|servlet\.initiali[sz][eo]r\.class(es)?$/, /^$/, CLASSES],
  [/^ssl\.engine\.factory\.class$|^sasl\.server\.callback\.handler\.class$/, /^$/, CLASSES],
  [/(^|\.)authorizer(\.|$)|^confluent\.schema\.registry\.(auth|acl)\./, /^$/, CLASSES],
  [/^api\.endpoints\.(allow|block)list$/, /^$/, MISSING],
  [/^api\.v[23]\.enable$|^mode\.mutability$/, /^(true)?$/, MISSING],
  [/(^|\.)rate\.limit\.enabled?$|^csrf\.prevention\.enable$|^sni\.(host\.)?check\.enabled$/, /^(false)?$/, MISSING],
  [/^auth(entication)?(\.(method|type|mode|mechanism))?$/, /^(none)?$/, 'its name should be authentication.method'],
  [/^(kafka.?rest|schema.registry)[._]authentication[._](method|roles)$/, /^(none)?$/, 'its name needs no prefix'],
  [/^connector\.connection\.limit$/, /^0?$/, 'use server.connection.limit'],
  [/^listener\.name\.[^.]+\.(ssl|authentication)\./, /^$/, 'there is one listener, whose properties need no prefix'],
];

/** Returns whether `checkIgnoredProperties` would refuse this ignored property. */
export function isIgnoredRestriction(name: string, value: string, own: readonly string[]): boolean {
  return reasonRefused(name, value, own) !== undefined;
}

/**
 * Refuses ignored properties that are meant to restrict access. `ignored` names the properties that have no effect. `own` names the restricting properties that
 * only this service has, so that their misspellings are caught too. Errors: ConfigError.
 */
export function checkIgnoredProperties(
  properties: Properties,
  ignored: readonly string[],
  own: readonly string[],
): void {
  for (const name of ignored) {
    const reason = reasonRefused(name, properties.get(name) ?? '', own);
    if (reason !== undefined) throw withoutEffect(name, reason);
  }
}

/** Returns the error for a restricting property that would have no effect. */
export function withoutEffect(name: string, reason: string): ConfigError {
  const text = `${name} would have no effect, and access would be less restricted than it seems: ${reason}. Correct it or remove it.`;
  return new ConfigError(name, null, text, text);
}

/** Reads `true` or `false` in any case, as Confluent's services do. Errors: ConfigError for any other value. */
export function booleanOf(properties: Properties, name: string, fallback: boolean): boolean {
  const text = properties.get(name)?.trim().toLowerCase() ?? String(fallback);
  if (text === 'true' || text === 'false') return text === 'true';
  throw new ConfigError(name, text, 'must be true or false');
}

function reasonRefused(name: string, value: string, own: readonly string[]): string | undefined {
  const unsupported = UNSUPPORTED.find(([pattern]) => pattern.test(name.toLowerCase()));
  if (unsupported !== undefined) return unsupported[1].test(value.trim().toLowerCase()) ? undefined : unsupported[2];
  const meant = misspelledName(name, [...RESTRICTING, ...own]);
  return meant && `its name should be ${meant}`;
}
