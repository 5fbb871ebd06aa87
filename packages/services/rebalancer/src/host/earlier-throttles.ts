/** Takes back the throttles of commit 4f2a0b45, which stored the values from before an execution instead of claims. */
import { KafkaError } from '@skarab/base';
import { resourceName } from '@skarab/client/admin';
import type { ExecutionCluster, Resource } from './execution-cluster.ts';
import type { Lease, LeaseStore } from './lease.ts';

interface Original extends Resource {
  /** Null means that the resource had no value of its own. */
  readonly values: Readonly<Record<string, string | null>>;
}

const NAME = 'throttles';
const originalsIn = (store: LeaseStore): Original[] => store.get(NAME) ?? [];

export const hasEarlierThrottles = (store: LeaseStore): boolean => originalsIn(store).length > 0;

/**
 * A resource that cannot be reached stays in the state topic for the next call.
 *
 * @throws KafkaError
 */
export async function restoreEarlierThrottles(cluster: ExecutionCluster, lease: Lease): Promise<void> {
  const originals = originalsIn(lease.store);
  if (originals.length === 0) return;
  const changes = originals.map(({ type, name, values }) => ({
    type,
    name,
    set: Object.fromEntries(Object.entries(values).filter((entry): entry is [string, string] => entry[1] !== null)),
    delete: Object.keys(values).filter((config) => values[config] === null),
  }));

  const outcomes = await cluster.alterConfigs(changes, await lease.confirm());
  const isLeft = (original: Original): boolean => {
    const outcome = outcomes.get(resourceName(original));
    return outcome instanceof KafkaError && outcome.code !== 'UNKNOWN_TOPIC_OR_PARTITION';
  };
  await lease.put(NAME, originals.filter(isLeft));
}
