/** Decides which brokers can fail together. */
import type { BrokerState } from './snapshot.ts';

export type BrokerLocation = Pick<BrokerState, 'id' | 'host' | 'rack' | 'isAlive'>;

/**
 * Returns the rack of each broker, by ID. Without `broker.rack`, the broker's host counts as its rack, unless all
 * brokers have the same host.
 *
 * A broker is left out if its rack is unknown. That happens to a broker that is down, because Kafka 3 does not list it.
 */
export function racksOf(brokers: readonly BrokerLocation[]): Map<number, string> {
  const listed = brokers.filter((broker) => !isUnlisted(broker));
  const hasHosts = new Set(listed.map(({ host }) => host)).size > 1;
  const racks = new Map(listed.map(({ id, host, rack }) => [id, rack ?? (hasHosts ? host : `broker ${id}`)]));

  const hasRacks = listed.some(({ rack }) => rack !== null) || new Set(racks.values()).size < racks.size;
  if (!hasRacks) for (const { id } of brokers.filter(isUnlisted)) racks.set(id, `broker ${id}`);
  return racks;
}

/** Fills in the host and rack of each broker that the cluster does not list, from an earlier list. */
export function withKnownRacks<Broker extends BrokerLocation>(
  brokers: readonly Broker[],
  earlier: readonly BrokerLocation[],
): Broker[] {
  return brokers.map((broker) => {
    const known = isUnlisted(broker) ? earlier.find(({ id }) => id === broker.id) : undefined;
    return known === undefined ? broker : { ...broker, host: known.host, rack: known.rack };
  });
}

const isUnlisted = ({ isAlive, host, rack }: BrokerLocation): boolean => !isAlive && host === '' && rack === null;
