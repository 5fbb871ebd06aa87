/** The cluster of the headline: three nodes with TLS, which tier to a store with the latency of a remote bucket. */
import { Buffer } from 'node:buffer';
import { Kafka } from '@skarab/client';
import { retry } from '@skarab/load';
import { DistantStore } from '@skarab/object-store/testing';
import type { ServerKind } from '../systems/server-kind.ts';
import type { Target } from './scenario.ts';
import { securedServer } from './tls.ts';

const STORE_DELAY_MS = 50;
const STORE_BYTES_PER_SECOND = 80e6;
const MIB = 1 << 20;

const FILL_TIMEOUT_MS = 120_000;
const FILL_RECORD_BYTES = 256 * 1024;

/** With larger segments, most runs of a few seconds would have no upload. */
export const SEGMENT_MIB = 32;

/** Retention bounds both the disks and the store, which is in memory. */
const TIERED_TOPIC = {
  'remote.storage.enable': 'true',
  'segment.bytes': String(SEGMENT_MIB * MIB),
  'local.retention.bytes': '1',
  'retention.bytes': String(2 * SEGMENT_MIB * MIB),
};

/** With Kafka's intervals of 30 seconds and more, a server would do the work of its run during the other's. */
const TIERING = {
  'remote.log.storage.system.enable': 'true',
  'remote.log.manager.task.interval.ms': '500',
  'log.retention.check.interval.ms': '500',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '3',
};

export const TIERED_CLUSTER: ServerKind = {
  async create(system, workDirectory) {
    const { storeProperties } = system;
    if (storeProperties === undefined) throw new Error(`${system.name} has no tiered storage`);

    using cleanUp = new DisposableStack();
    const store = cleanUp.use(await DistantStore.start(STORE_DELAY_MS, STORE_BYTES_PER_SECOND));
    const properties = async () => ({ ...TIERING, ...(await storeProperties(store, workDirectory)) });
    const server = await securedServer('SSL', 3, properties).create(system, workDirectory);
    server.store = store;
    cleanUp.move();
    return server;
  },
};

/**
 * Enables tiering for the topic, and fills each partition's first segment to another level. Otherwise all partitions
 * would roll in the same run. The last partition gets more than a segment.
 *
 * @throws Error if that segment does not arrive in the store.
 */
export async function startTiering({ server, topic }: Target, partitions: number): Promise<void> {
  await server.configureTopic(topic, TIERED_TOPIC);

  await using producer = new Kafka({ bootstrapServers: server.bootstrap }).producer({ metricsPush: false });
  const value = Buffer.alloc(FILL_RECORD_BYTES);
  for (let partition = 0; partition < partitions; partition++) {
    const length = ((SEGMENT_MIB * MIB) / FILL_RECORD_BYTES / partitions) * (partition + 1.5);
    await Promise.all(Array.from({ length }, () => producer.send({ topic, partition, value })));
  }

  await retry('the first upload', FILL_TIMEOUT_MS, 100, async () => {
    return server.store!.receivedBytes >= (SEGMENT_MIB - 1) * MIB || undefined;
  });
}
