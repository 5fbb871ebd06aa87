/** The properties of the Kafka clients of connectors, and the policy for their overrides. Source: Worker; KIP-458. */
import { ConfigError } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { type Properties, withoutPrefix } from '@skarab/connector';
import type { TaskSettings } from '../worker-settings.ts';
import type { WorkerProfile } from './connector-config.ts';

export const CLIENT_KINDS = ['producer', 'admin', 'consumer'] as const;
export type ClientKind = (typeof CLIENT_KINDS)[number];

const PRINCIPAL = ['security.protocol', 'sasl.mechanism', 'sasl.jaas.config'];
/** These properties of a worker concern its group, although clients have properties of the same names. */
const OF_GROUP = ['group.id', 'session.timeout.ms', 'heartbeat.interval.ms', 'transactional.id'];
const CREDENTIAL = /^sasl\.(jaas\.config|oauthbearer\.)/;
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

/** As on the JVM, only an admin client inherits the worker's own login. Errors: ConfigError for a forbidden override. */
export function clientProperties(
  kind: ClientKind,
  config: Properties,
  { properties, settings }: WorkerProfile,
  defaults: Properties = {},
): Properties {
  const overrides = withoutPrefix(config, `${kind}.override.`);
  for (const name of Object.keys(overrides)) {
    const reason = reasonForbidden(name, settings);
    if (reason !== undefined) throw new ConfigError(`${kind}.override.${name}`, null, reason, reason);
  }
  const servers = properties['bootstrap.servers'];
  const address = servers === undefined ? {} : { 'bootstrap.servers': servers };
  const inherited = kind === 'admin' ? ownClientProperties(properties) : address;
  const ofWorker: Properties = { ...inherited, ...defaults, ...withoutPrefix(properties, `${kind}.`) };
  // A connector that names other brokers must not get the worker's password or token sent to them.
  const isRedirected =
    isElsewhere(overrides['bootstrap.servers'], ofWorker['bootstrap.servers']) && settings.allowedUrls.length === 0;
  const kept = Object.entries(ofWorker).filter(([name]) => !isRedirected || !CREDENTIAL.test(name));
  return knownToClients({ ...Object.fromEntries(kept), ...overrides });
}

function isElsewhere(servers: string | undefined, own = ''): boolean {
  const addressesIn = (text: string): string[] => text.match(/[^\s,]+/g) ?? [];
  return servers !== undefined && addressesIn(servers).some((address) => !addressesIn(own).includes(address));
}

/** Returns the consumer group of a sink. */
export function groupOfSink(name: string, config: Properties, { properties }: WorkerProfile): string {
  return (config['consumer.override.group.id'] ?? properties['consumer.group.id'])?.trim() ?? `connect-${name}`;
}
