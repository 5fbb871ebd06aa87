/**
 * Builds the properties of connectors' Kafka clients, and enforces the client config override policy. Source: Worker;
 * KIP-458.
 */
import { ConfigError } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { type Properties, withoutPrefix } from '@skarab/connector';
import { parseJaasConfig, usesTicketCache } from '@skarab/security';
import type { TaskSettings } from '../worker-settings.ts';
import type { WorkerProfile } from './connector-config.ts';
import { isListed } from './listed-addresses.ts';

export const CLIENT_KINDS = ['producer', 'admin', 'consumer'] as const;
export type ClientKind = (typeof CLIENT_KINDS)[number];

const PRINCIPAL = ['security.protocol', 'sasl.mechanism', 'sasl.jaas.config'];
/**
 * Worker properties that configure the worker group. Kafka clients have properties with the same names, so these must
 * not be passed to clients.
 */
const GROUP_PROPERTIES = ['group.id', 'session.timeout.ms', 'heartbeat.interval.ms', 'transactional.id'];
const CREDENTIAL = /^(sasl\.(jaas\.config|oauthbearer\.)|ssl\.(keystore|key)\.)/;
export const MAX_INT = 0x7fffffff;

/**
 * Whether a property may be passed to a Kafka client. `config.providers` is excluded, because a connector could use it
 * to read any file.
 */
export const isClientProperty = (name: string): boolean => !name.startsWith('config.providers') && Kafka.knows(name);

/**
 * Drops unknown client properties, because Java's clients ignore them too. It also caps durations at 2^31 - 1 ms,
 * because Java users often write Long.MAX_VALUE for "no limit".
 */
export function knownToClients(properties: Properties): Properties {
  const known = Object.entries(properties).filter(([name]) => isClientProperty(name));
  const limited = (name: string, value: string): string =>
    name.endsWith('.ms') && Number(value) > MAX_INT ? String(MAX_INT) : value;
  return Object.fromEntries(known.map(([name, value]) => [name, limited(name, value)]));
}

/** Returns the Kafka client properties for the worker's own connections, such as those to its internal topics. */
export function ownClientProperties(worker: Properties): Properties {
  return knownToClients(
    Object.fromEntries(Object.entries(worker).filter(([name]) => !GROUP_PROPERTIES.includes(name))),
  );
}

/** Returns why a connector may not override a property, or undefined if it may. */
export function reasonForbidden(name: string, { overridePolicy, overrideAllowlist }: TaskSettings): string | undefined {
  const allowed = { All: [name], None: [], Principal: PRINCIPAL, Allowlist: overrideAllowlist }[overridePolicy];
  if ((allowed as readonly string[]).includes(name)) return undefined;
  return `The '${overridePolicy}' policy does not allow '${name}' to be overridden in the connector configuration.`;
}

/**
 * Returns the properties for a connector's producer, consumer or admin client. As on the JVM, only the admin client
 * inherits the worker's own credentials.
 *
 * @throws ConfigError if the override policy forbids an override.
 * @throws ConfigError if the client would leak the worker's credentials.
 */
export function clientProperties(
  kind: ClientKind,
  config: Properties,
  worker: WorkerProfile,
  defaults: Properties = {},
): Properties {
  const { properties, settings } = worker;
  const overrides = withoutPrefix(config, `${kind}.override.`);
  for (const name of Object.keys(overrides)) {
    const reason = reasonForbidden(name, settings);
    if (reason !== undefined) throw new ConfigError(`${kind}.override.${name}`, null, reason, reason);
  }

  const servers = properties['bootstrap.servers'];
  const address = servers === undefined ? {} : { 'bootstrap.servers': servers };
  const inherited = kind === 'admin' ? ownClientProperties(properties) : address;
  const ofWorker: Properties = { ...inherited, ...defaults, ...withoutPrefix(properties, `${kind}.`) };
  const isOwn = mayGetCredentials(overrides['bootstrap.servers'], worker);
  const kept = Object.entries(ofWorker).filter(([name]) => isOwn || !CREDENTIAL.test(name));
  return checkCredentials(knownToClients({ ...Object.fromEntries(kept), ...overrides }), worker);
}

/**
 * Checks that a connector's client does not leak the worker's credentials, and returns its properties.
 *
 * @throws ConfigError if it would authenticate to unlisted brokers with the process's JAAS file or Kerberos ticket
 * cache.
 */
export function checkCredentials(client: Properties, worker: WorkerProfile): Properties {
  const usesSasl = /^\s*SASL/i.test(client['security.protocol'] ?? '');
  const jaas = client['sasl.jaas.config'];
  if (!usesSasl || mayGetCredentials(client['bootstrap.servers'], worker)) return client;
  if (jaas !== undefined && !usesDefaultTickets(jaas)) return client;

  const text =
    "The connector names brokers that must not get the worker's credentials. Give its client a sasl.jaas.config " +
    'with a password, keyTab or ticketCache of its own, or add the brokers to connector.allowed.urls of the worker.';
  throw new ConfigError('sasl.jaas.config', null, text, text);
}

function usesDefaultTickets(jaas: string): boolean {
  const module = parseJaasConfig(jaas);
  return usesTicketCache(module) && !module.options.has('ticketCache');
}

/**
 * Whether these brokers may receive the worker's credentials. They must be the worker's own brokers, or be listed in
 * `connector.allowed.urls`.
 */
function mayGetCredentials(servers: string | undefined, { properties, settings }: WorkerProfile): boolean {
  const addressesIn = (text = ''): string[] => text.match(/[^\s,]+/g) ?? [];
  const prefixes = ['', ...CLIENT_KINDS.map((kind) => `${kind}.`)];
  const own = prefixes.flatMap((prefix) => addressesIn(properties[`${prefix}bootstrap.servers`]));
  return addressesIn(servers).every((address) => own.includes(address) || isListed(address, settings.allowedUrls));
}

/** Returns a sink connector's consumer group ID, which is `connect-NAME` unless it is overridden. */
export function groupOfSink(name: string, config: Properties, { properties }: WorkerProfile): string {
  return (config['consumer.override.group.id'] ?? properties['consumer.group.id'])?.trim() ?? `connect-${name}`;
}
