/** The properties of the Kafka clients of connectors, and the policy for their overrides. Source: Worker; KIP-458. */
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
/** These properties of a worker concern its group, although clients have properties of the same names. */
const OF_GROUP = ['group.id', 'session.timeout.ms', 'heartbeat.interval.ms', 'transactional.id'];
const CREDENTIAL = /^(sasl\.(jaas\.config|oauthbearer\.)|ssl\.(keystore|key)\.)/;
export const MAX_INT = 0x7fffffff;

/** Providers are left out, because a connector could read any file with them. */
export const isClientProperty = (name: string): boolean => !name.startsWith('config.providers') && Kafka.knows(name);

/** Keeps what clients know, as Java's clients do. Java users write the largest long for a wait without a limit. */
export function knownToClients(properties: Properties): Properties {
  const known = Object.entries(properties).filter(([name]) => isClientProperty(name));
  const limited = (name: string, value: string): string =>
    name.endsWith('.ms') && Number(value) > MAX_INT ? String(MAX_INT) : value;
  return Object.fromEntries(known.map(([name, value]) => [name, limited(name, value)]));
}

/** Returns the properties for the worker's own connections. */
export function ownClientProperties(worker: Properties): Properties {
  return knownToClients(Object.fromEntries(Object.entries(worker).filter(([name]) => !OF_GROUP.includes(name))));
}

/** Returns why a connector may not override a property, or undefined if it may. */
export function reasonForbidden(name: string, { overridePolicy, overrideAllowlist }: TaskSettings): string | undefined {
  const allowed = { All: [name], None: [], Principal: PRINCIPAL, Allowlist: overrideAllowlist }[overridePolicy];
  if ((allowed as readonly string[]).includes(name)) return undefined;
  return `The '${overridePolicy}' policy does not allow '${name}' to be overridden in the connector configuration.`;
}

/** As on the JVM, only an admin client inherits the worker's own login. Errors: ConfigError for a forbidden override or login. */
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
  return checkedLogin(knownToClients({ ...Object.fromEntries(kept), ...overrides }), worker);
}

/**
 * Returns the properties of a connector's client.
 *
 * @throws ConfigError if it would log in to other brokers with the JAAS file or the ticket cache of the process.
 */
export function checkedLogin(client: Properties, worker: WorkerProfile): Properties {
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

/** The worker's credentials are only for its own brokers, and for those that it lists. */
function mayGetCredentials(servers: string | undefined, { properties, settings }: WorkerProfile): boolean {
  const addressesIn = (text = ''): string[] => text.match(/[^\s,]+/g) ?? [];
  const prefixes = ['', ...CLIENT_KINDS.map((kind) => `${kind}.`)];
  const own = prefixes.flatMap((prefix) => addressesIn(properties[`${prefix}bootstrap.servers`]));
  return addressesIn(servers).every((address) => own.includes(address) || isListed(address, settings.allowedUrls));
}

/** Returns the consumer group of a sink. */
export function groupOfSink(name: string, config: Properties, { properties }: WorkerProfile): string {
  return (config['consumer.override.group.id'] ?? properties['consumer.group.id'])?.trim() ?? `connect-${name}`;
}
