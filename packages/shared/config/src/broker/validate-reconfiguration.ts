/**
 * Checks whether a running broker can change from one valid configuration to another.
 *
 * Source: the validateReconfiguration methods of DynamicThreadPool, DynamicLogConfig, DynamicListenerConfig,
 * LogCleaner, DataPlaneAcceptor.
 */
import { dynamicSecurityConfigs } from '../generated/broker-configs.ts';
import type { BrokerConfig } from './broker-config.ts';
import { nameWithoutListener } from './broker-synonyms.ts';

const threadCounts = [
  'background.threads',
  'num.io.threads',
  'num.network.threads',
  'num.recovery.threads.per.data.dir',
  'num.replica.fetchers',
  'remote.log.manager.copier.thread.pool.size',
  'remote.log.manager.expiration.thread.pool.size',
  'remote.log.manager.follower.thread.pool.size',
  'remote.log.reader.threads',
] as const;
/**
 * The listener overrides that can be changed while the listener is open. Changing any other override requires a new
 * listener.
 */
const changeableOfListener: ReadonlySet<string> = new Set([
  'max.connections',
  'max.connection.creation.rate',
  'num.network.threads',
]);

/** Returns Kafka's message if the change is not possible, else undefined. */
export function reconfigurationFault(from: BrokerConfig, to: BrokerConfig): string | undefined {
  return (
    threadFault(from, to) ??
    cleanerFault(from, to) ??
    localRetentionFault(to) ??
    listenerFault(from, to) ??
    connectionsFault(to)
  );
}

/**
 * Returns the error message for clients. It has the form "Invalid value REASON for configuration …", because JVM Kafka
 * passes the reason to its exception in place of the value.
 */
export function reconfigurationMessage(fault: string): string {
  return `Invalid value org.apache.kafka.common.config.ConfigException: ${fault} for configuration Invalid dynamic configuration`;
}

/** A single change can at most double or halve a thread pool. */
function threadFault(from: BrokerConfig, to: BrokerConfig): string | undefined {
  for (const name of threadCounts) {
    const before = from.get(name);
    const after = to.get(name);
    const reason = `Dynamic thread count update validation failed for ${name}=${after}, value should`;
    if (after < Math.trunc(before / 2)) return `${reason} be at least half the current value ${before}`;
    if (after > before * 2) return `${reason} not be greater than double the current value ${before}`;
  }
  return undefined;
}

function cleanerFault(from: BrokerConfig, to: BrokerConfig): string | undefined {
  const before = from.get('log.cleaner.threads');
  const after = to.get('log.cleaner.threads');
  if (after < Math.trunc(before / 2))
    return `Log cleaner threads cannot be reduced to less than half the current value ${before}`;
  if (after > before * 2)
    return `Log cleaner threads cannot be increased to more than double the current value ${before}`;
  return undefined;
}

function localRetentionFault(to: BrokerConfig): string | undefined {
  return (
    localLimitFault('ms', to.get('log.local.retention.ms'), to.logRetentionTimeMs) ??
    localLimitFault('bytes', to.get('log.local.retention.bytes'), to.get('log.retention.bytes')) ??
    copyLagFault('ms', to, to.logRetentionTimeMs) ??
    copyLagFault('bytes', to, to.get('log.retention.bytes'))
  );
}

/** Checks the default copy lag (KIP-1241) against the local retention. `all` is the total retention limit. */
function copyLagFault(unit: 'ms' | 'bytes', to: BrokerConfig, all: number): string | undefined {
  const lag = to.get(`log.remote.copy.lag.${unit}`);
  const configured = to.get(`log.local.retention.${unit}`);
  const local = configured === -2 ? all : configured;
  if (local < 0 || lag <= local) return undefined;
  const reason = `Value must not exceed log.local.retention.${unit} (effective value: ${local})`;
  return `Invalid value ${lag} for configuration log.remote.copy.lag.${unit}: ${reason}`;
}

/**
 * Checks a local retention limit (`local`) against the total retention limit (`all`). -1 means unlimited, and a local
 * limit of -2 means the same as the total limit.
 */
function localLimitFault(unit: 'ms' | 'bytes', local: number, all: number): string | undefined {
  if (all <= -1 || local === -2) return undefined;
  const refused = `Invalid value ${local} for configuration log.local.retention.${unit}: Value must not be`;
  if (local === -1) return `${refused} -1 as log.retention.${unit} value is set as ${all}.`;
  return local > all ? `${refused} more than log.retention.${unit} property value: ${all}` : undefined;
}

function listenerFault(from: BrokerConfig, to: BrokerConfig): string | undefined {
  const kept = to.listeners.all.map((one) => one.listener);
  const advertised = from.listeners.advertisedBroker.map((one) => one.listener);
  if (!advertised.every((name) => kept.includes(name)))
    return `Advertised listeners '${namesOf(advertised)}' must be a subset of listeners '${namesOf(kept)}'`;
  for (const { listener } of from.listeners.all) {
    if (!kept.includes(listener)) continue;
    if (fixedOverrides(from, listener) !== fixedOverrides(to, listener)) {
      return (
        `Configs cannot be updated dynamically for existing listener ListenerName(${listener}), ` +
        'restart broker or create a new listener for update'
      );
    }
    if (from.listeners.securityProtocols.get(listener) !== to.listeners.securityProtocols.get(listener)) {
      return `Security protocol cannot be updated for existing listener ListenerName(${listener})`;
    }
  }
  return undefined;
}

/** Rejects connection limits so low that no client could connect any more, not even to revert the change. */
function connectionsFault(to: BrokerConfig): string | undefined {
  for (const { listener } of to.listeners.all) {
    const config = to.forListener(listener);
    for (const name of ['max.connections', 'max.connection.creation.rate'] as const) {
      const value = config.get(name);
      if (value <= 0) return `Invalid ${name} ${value}`;
    }
  }
  return undefined;
}

function namesOf(listeners: readonly string[]): string {
  return `Set(${listeners.map((listener) => `ListenerName(${listener})`).join(', ')})`;
}

/** Returns the overrides of a listener that cannot be changed, as text for comparison. */
function fixedOverrides(config: BrokerConfig, listener: string): string {
  const { prefix } = config.forListener(listener);
  const entries = [...config.originals].filter(([name]) => {
    const base = name.startsWith(prefix) ? nameWithoutListener(name) : undefined;
    return base !== undefined && !dynamicSecurityConfigs.has(base) && !changeableOfListener.has(base);
  });
  return JSON.stringify(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}
