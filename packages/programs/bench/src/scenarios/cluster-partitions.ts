/**
 * Measures a cluster of three nodes with 10,000 partitions and a replication factor of 3.
 */

import { awaitLeaders, createTopic, now, pause } from '@skarab/load';
import { descriptorsOf, residentOf } from '../process/proc-stat.ts';
import { lastSnapshotMs } from '../systems/metadata-snapshots.ts';
import { Server } from '../systems/server.ts';
import { appendToEach, type Clients } from '../wire/append-to-each.ts';
import type { LifecycleScenario } from './scenario.ts';

/** The partitions are split over two topics, because JVM Kafka creates at most 9,999 partitions in one request. */
const TOPICS = ['many-a', 'many-b'];
const NODES = 3;
const PARTITIONS_EACH = 5000;
/** Polling more often would load the cluster: the metadata of 10,000 partitions is large. */
const POLL_MS = 200;
const SETTLE_MS = 5000;
const IN_SYNC_TIMEOUT_MS = 300_000;

const clientsOf = ({ nodes }: Server): Clients => new Map(nodes.map(({ id, client }) => [id, client]));

const total = (values: readonly (number | undefined)[]): number =>
  values.reduce<number>((sum, value) => sum + (value ?? Number.NaN), 0);

/** A snapshot threshold that is small enough for creating the partitions to trigger a metadata snapshot. */
const PROPERTIES = { 'metadata.log.max.record.bytes.between.snapshots': '1000000' };

/** Resolves when every partition has acknowledged a record, with the milliseconds since `start`. */
async function timeUntilServed(clients: Clients, start: number): Promise<number> {
  for (const topic of TOPICS) await appendToEach(clients, topic, PARTITIONS_EACH, POLL_MS);
  return now() - start;
}

/** Waits until all replicas are in sync, then for the nodes to settle. */
async function awaitInSync(server: Server): Promise<void> {
  for (const topic of TOPICS) await awaitLeaders(server.client, topic, PARTITIONS_EACH, POLL_MS, IN_SYNC_TIMEOUT_MS);
  await pause(SETTLE_MS);
}

export const clusterPartitions: LifecycleScenario = {
  kind: 'lifecycle',
  name: 'cluster-partitions',
  about:
    'Three combined nodes, two topics of 5,000 partitions, RF 3, min ISR 2. Time until each partition has acknowledged a record with acks=all: ' +
    'after creation, after kill -9 of the node that leads a third of them, after a clean restart of all nodes, and after kill -9 and restart ' +
    'of all. Memory and open files are totals of all nodes; the metadata snapshot is that of the slowest node.',
  metrics: [
    'createMs',
    'failoverMs',
    'cleanStopMs',
    'cleanRestartMs',
    'killRestartMs',
    'rssMiB',
    'descriptors',
    'snapshotMs',
  ],
  set: 'full',
  needsStorage: true,
  run: async ({ system, workDirectory }) => {
    const server = await Server.create(system, workDirectory, NODES, PROPERTIES);

    try {
      await server.start();
      const createdAt = now();
      for (const topic of TOPICS) await createTopic(server.client, topic, PARTITIONS_EACH, NODES);
      const createMs = await timeUntilServed(clientsOf(server), createdAt);
      await awaitInSync(server);
      const rssMiB = total(server.pids.map((pid) => residentOf(pid)?.nowMiB));
      const descriptors = total(server.pids.map(descriptorsOf));
      const snapshotMs = Math.max(...server.nodes.map(({ dataDir }) => lastSnapshotMs(dataDir)));

      const victim = server.nodes.at(-1)!;
      const others = new Map([...clientsOf(server)].filter(([id]) => id !== victim.id));
      const killedAt = now();
      await victim.kill();
      const failoverMs = await timeUntilServed(others, killedAt);
      await victim.start(NODES);
      await awaitInSync(server);

      const cleanStopMs = await server.stop();
      const startedAt = now();
      await server.start();
      const cleanRestartMs = await timeUntilServed(clientsOf(server), startedAt);
      await awaitInSync(server);

      await server.kill();
      const restartedAt = now();
      await server.start();
      const killRestartMs = await timeUntilServed(clientsOf(server), restartedAt);
      return { createMs, failoverMs, cleanStopMs, cleanRestartMs, killRestartMs, rssMiB, descriptors, snapshotMs };
    } finally {
      // The files stay until the program exits: deleting thousands of them would slow down file creation in the next
      // run.
      await server.kill();
    }
  },
};
