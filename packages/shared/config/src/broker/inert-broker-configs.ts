/**
 * Kafka's broker configurations that have no effect in Skarab.
 *
 * They are accepted so that existing files work. If any are set, a warning lists them at startup, so that nothing is
 * ignored silently. When you implement one, remove it from the table. `npm run check` then verifies that the code reads
 * that configuration.
 */

import { formatValue } from '../config-value.ts';
import { brokerConfigDef, brokerQuotaConfigDef, groupConfigDef } from '../resource-defs.ts';
import type { ParsedBrokerConfig } from './parsed-broker-config.ts';

/** A configuration without effect. */
export interface InertConfig {
  readonly name: string;
  readonly reason: string;
}

const jmx = 'there is no JMX; metrics are served over HTTP';
const purgatory = 'completed requests are removed from purgatory immediately';
const classes = 'Java classes cannot be loaded';
const kerberos = 'a Kerberos ticket is requested when it is needed';
const providers = 'there are no Java security providers';
const offload = 'Kafka does not use it either, and computes every assignment in the coordinator';
const threads = 'the broker uses an event loop instead of thread pools';
const windows = 'metrics are cumulative, or cover the last minute';

/** Pairs of a configuration name and the reason why it has no effect. A name that ends with a dot is a prefix. */
const table: readonly (readonly [string, string])[] = [
  ['auto.include.jmx.reporter', jmx],
  ['kafka.metrics.polling.interval.secs', jmx],
  ['kafka.metrics.reporters', jmx],
  ['metric.reporters', jmx],

  ['delete.records.purgatory.purge.interval.requests', purgatory],
  ['fetch.purgatory.purge.interval.requests', purgatory],
  ['producer.purgatory.purge.interval.requests', purgatory],
  ['share.fetch.purgatory.purge.interval.requests', purgatory],

  ['remote.log.metadata.manager.class.path', classes],
  ['remote.log.storage.manager.class.path', classes],
  ['sasl.client.callback.handler.class', classes],
  ['sasl.login.class', classes],

  ['sasl.kerberos.kinit.cmd', kerberos],
  ['sasl.kerberos.min.time.before.relogin', kerberos],
  ['sasl.kerberos.ticket.', kerberos],

  ['background.threads', threads],
  ['group.coordinator.background.threads', threads],
  ['group.coordinator.threads', threads],
  ['num.recovery.threads.per.data.dir', threads],
  ['num.replica.alter.log.dirs.threads', threads],
  ['remote.log.manager.follower.thread.pool.size', threads],
  ['remote.log.manager.thread.pool.size', threads],
  ['share.coordinator.threads', threads],

  ['security.providers', providers],
  ['ssl.keymanager.algorithm', providers],
  ['ssl.provider', providers],
  ['ssl.secure.random.implementation', providers],
  ['ssl.trustmanager.algorithm', providers],

  ['metrics.', windows],

  ['group.consumer.assignor.offload.enable', offload],
  ['group.share.assignor.offload.enable', offload],
  ['group.streams.assignor.offload.enable', offload],
  ['group.streams.num.warmup.replicas', 'the coordinator assigns no warm-up tasks, and neither does Kafka’s'],

  ['early.start.listeners', 'the listeners of controllers start first, those of brokers once the ACLs are loaded'],
  ['group.coordinator.cached.buffer.max.bytes', 'the coordinator does not cache write buffers'],
  ['group.share.assignors', 'share groups have only the assignor simple'],
  ['group.share.dlq.manager.class.name', 'brokers always append to dead letter queues themselves'],
  ['group.share.persister.class.name', 'share groups always use the share coordinator'],
  ['internal.metadata.max.batch.size.in.bytes', 'batches of the metadata log are limited by their number of records'],
  ['remote.log.manager.task.retry.jitter', 'Kafka does not read it either'],
  [
    'remote.log.metadata.manager.listener.name',
    'the metadata of remote segments is exchanged over the inter-broker listener',
  ],
  ['share.coordinator.cached.buffer.max.bytes', 'the coordinator does not cache write buffers'],
];

const exact = new Map(table.filter(([name]) => !name.endsWith('.')));
const prefixes = table.filter(([name]) => name.endsWith('.'));

/**
 * Returns why a broker configuration, or its per-listener override, has no effect. Returns undefined if the
 * configuration does have an effect.
 */
export function inertReason(name: string): string | undefined {
  const base = withoutListener(name);
  return exact.get(base) ?? prefixes.find(([prefix]) => base.startsWith(prefix))?.[1];
}

/** Like `inertReason`, for a group configuration. It has no effect if its default on the broker has none. */
export function inertGroupReason(name: string): string | undefined {
  const synonym = groupConfigDef.get(name)?.synonyms[0];
  return synonym && inertReason(synonym.name);
}

export function inertWarning({ name, reason }: InertConfig): string {
  return `The config '${name}' has no effect: ${reason}.`;
}

/** Returns the entries of `names` that have no effect, each with the reason. */
export function inertAmong(names: Iterable<string>): InertConfig[] {
  return [...names].flatMap((name) => {
    const reason = inertReason(name);
    return reason === undefined ? [] : [{ name, reason }];
  });
}

/**
 * Returns the configurations that are set to a non-default value but have no effect. Listener overrides are included.
 */
export function inertConfigsIn(config: ParsedBrokerConfig): InertConfig[] {
  const inert = inertAmong(config.originals.keys()).filter(({ name }) => {
    const base = withoutListener(name);
    const key = brokerConfigDef.get(base) ?? brokerQuotaConfigDef.get(base);
    if (key === undefined) return false;
    const text = base === name ? formatValue(config.values.raw(name), key.type) : config.originals.get(name);
    return text !== key.default;
  });
  const enable = 'remote.log.storage.system.enable';
  const unused = config.get(enable) ? [] : config.tieringNames;
  return [...inert, ...unused.map((name) => ({ name, reason: `${enable} is not true` }))];
}

/** Removes the listener and mechanism prefixes: `listener.name.x.plain.sasl.jaas.config` becomes `sasl.jaas.config`. */
function withoutListener(name: string): string {
  const base = /^listener\.name\.[^.]+\.(.+)$/.exec(name)?.[1];
  if (base === undefined) return name;
  return brokerConfigDef.has(base) ? base : base.slice(base.indexOf('.') + 1);
}
