/** Finds the registered brokers that share a host, and the partitions that have several replicas on such a host. */
import { sharedHosts, sharesHost } from '@skarab/config';
import type { MetadataImage } from '../image/metadata-image.ts';

/**
 * Maps the ID of each broker that shares its host with another broker to a number that identifies that host. See
 * `sharedHosts`.
 */
export function hostsOf({ cluster }: MetadataImage): ReadonlyMap<number, number> {
  return sharedHosts(
    cluster.brokers.values().map(({ id, rack, listeners }) => {
      const [listener] = listeners.values();
      return { id, rack, host: listener?.host ?? '' };
    }),
  );
}

/**
 * Returns the names of the partitions that have several replicas on one host. If no brokers share a host, the
 * partitions are not scanned.
 */
export function partitionsOnOneHost(image: MetadataImage): string[] {
  const hosts = hostsOf(image);
  const names: string[] = [];
  if (hosts.size === 0) return names;
  for (const { name, partitions } of image.topics.byName.values()) {
    for (const [id, { replicas }] of partitions.entries()) if (sharesHost(replicas, hosts)) names.push(`${name}-${id}`);
  }
  return names;
}
