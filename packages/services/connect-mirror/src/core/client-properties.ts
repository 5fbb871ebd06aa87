/** The properties of a connector's own Kafka clients. Source: MirrorConnectorConfig. */
import { type Properties, withoutPrefix } from '@skarab/connector';

export type Side = 'source' | 'target';
export type ClientKind = 'consumer' | 'producer' | 'admin';

/** Whether a property is a connection or security setting, which applies to all clients of a cluster. */
export const isConnectionProperty = (name: string): boolean =>
  /^(bootstrap\.servers$|security\.protocol$|ssl\.|sasl\.)/.test(name);

/** Returns the properties of one client. `role` is the last part of its `client.id`. */
export function clientProperties(properties: Properties, side: Side, kind: ClientKind, role: string): Properties {
  const ofCluster = Object.entries(withoutPrefix(properties, `${side}.cluster.`));
  const given: Properties = {
    ...Object.fromEntries(ofCluster.filter(([name]) => isConnectionProperty(name))),
    ...withoutPrefix(properties, `${kind}.`),
    ...withoutPrefix(properties, `${side}.${kind}.`),
  };
  const flow = `${properties['source.cluster.alias']}->${properties['target.cluster.alias'] ?? 'target'}`;
  const id = [given['client.id'], flow, properties['name'], role].filter((part) => part !== undefined).join('|');
  // Drop the properties that are not for this client, such as `override.*`, which configures the worker's clients.
  const own = Object.entries(given).filter(
    ([name]) => !/^(override\.|transactional\.id$|poll\.timeout\.ms$)/.test(name),
  );
  return { ...Object.fromEntries(own), 'client.id': id };
}

/**
 * Whether the source consumer uses `isolation.level=read_committed`. As on the JVM, the default is `read_uncommitted`.
 */
export function readsCommitted(properties: Properties): boolean {
  const level = clientProperties(properties, 'source', 'consumer', '')['isolation.level'];
  return level?.trim().toLowerCase() === 'read_committed';
}
