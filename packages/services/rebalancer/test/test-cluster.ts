/** A cluster in this process with an uneven topic, and rebalancers that react quickly. */
import type { Admin, Kafka } from '@skarab/client';
import { startCluster } from '@skarab/testing';

export const QUICK = { firstSampleMs: 0, checkIntervalMs: 50, leaseMs: 4000 };
export const ORIGIN = { client: 'test', reason: 'test' };

interface Options {
  readonly brokers?: number;
  /** The replicas of the partitions of `orders`. Default: six partitions on the brokers 1 and 2. */
  readonly assignment?: readonly (readonly number[])[];
  /** The bytes in each partition. Default: a small record. */
  readonly bytes?: number;
}

/** Small fetches make a throttle precise, and a long session keeps a busy machine from fencing brokers. */
const config = {
  'replica.fetch.max.bytes': 10_000,
  'replica.fetch.backoff.ms': 50,
  'replica.fetch.wait.max.ms': 100,
  'broker.session.timeout.ms': 30_000,
  'replica.lag.time.max.ms': 30_000,
  // An execution must override a static throttle, and leave it in effect afterwards.
  'follower.replication.throttled.rate': 60_000_000,
};

export async function unevenCluster({ brokers = 3, assignment, bytes = 10 }: Options = {}) {
  const partitions = assignment ?? Array.from({ length: 6 }, () => [1, 2]);
  const cluster = await startCluster({ brokers, config });
  const kafka = (await cluster.client()) as Kafka;
  const admin = kafka.admin();
  await admin.createTopics({ name: 'orders', assignment: partitions });
  await cluster.untilInSync(['orders']);
  for (let written = 0; written < bytes; written += 10_000)
    await cluster.produce(
      'orders',
      partitions.map((_, partition) => ({ partition, value: 'x'.repeat(Math.min(bytes, 10_000)) })),
    );

  const states = () => partitions.map((_, partition) => cluster.partitionState('orders', partition));
  return {
    cluster,
    kafka,
    admin,
    states,
    replicasOn: (id: number): number => states().filter(({ replicas }) => replicas.includes(id)).length,
    [Symbol.asyncDispose]: async () => {
      await admin.close();
      await cluster.close();
    },
  };
}

/** Returns the dynamic and static configurations of the cluster, of the brokers, and of `orders`. */
export async function dynamicConfigs(admin: Admin, brokers: readonly number[]): Promise<string[]> {
  const resources = [
    ...['', ...brokers].map((id) => ({ type: 'BROKER', name: String(id) }) as const),
    { type: 'TOPIC', name: 'orders' } as const,
  ];
  return (await admin.describeConfigs(resources)).flatMap(({ type, name, configs }) =>
    configs
      .filter(({ source }) => /^(DYNAMIC|STATIC)/.test(source))
      .map((entry) => `${type} ${name} ${entry.source} ${entry.name}=${entry.value}`),
  );
}
