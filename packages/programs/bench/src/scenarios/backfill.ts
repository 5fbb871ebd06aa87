/** Measures the latency of live traffic while other consumers read old data from a slow disk. */
import { globSync } from 'node:fs';
import { now } from '@skarab/load';
import { DISK_LIMIT, diskReadBytesOf, evictFromPageCache, throttleReads } from '../process/disk.ts';
import type { Measurement } from '../report/metrics.ts';
import { measure } from './measure.ts';
import type { LoadScenario, Target } from './scenario.ts';

const PARTITIONS = 12;
const BACKFILLS = 4;
const BATCH_BYTES = 16_384;
const LIVE = { rate: 500, size: 1024, partitions: PARTITIONS, linger: 0, leadSeconds: 0.2 };
const TIMEOUT_MS = 300_000;

/** Indexes stay in the page cache for all systems, because the JVM's are mapped into memory and cannot be evicted. */
const evict = ({ server, topic }: Target): Promise<void> =>
  evictFromPageCache(globSync(`${server.nodes[0]!.dataDir}/**/${topic}-*/*.log`));

/** Reads the evicted topic for the length of a run. If the disk is fast, it evicts and reads the topic again. */
async function readOldData(target: Target): Promise<Measurement> {
  const { server, topic, loads, seconds } = target;
  const options = { bootstrap: server.bootstrap, topic, partitions: PARTITIONS, connections: BACKFILLS };
  const startBytes = diskReadBytesOf(server.pids);
  const startMs = now();
  const elapsedSeconds = (): number => (now() - startMs) / 1000;
  let bytes = 0;

  while (elapsedSeconds() < seconds) {
    if (bytes > 0) await evict(target);
    const pass = await loads.raw.run('backfill', { ...options, seconds: seconds - elapsedSeconds() }, TIMEOUT_MS);
    bytes += pass['bytes']!;
  }

  return {
    backfillMbPerSecond: bytes / 1e6 / elapsedSeconds(),
    diskMbPerSecond: (diskReadBytesOf(server.pids) - startBytes) / 1e6 / elapsedSeconds(),
  };
}

async function run(target: Target): Promise<Measurement> {
  const { server, topic, loads, seconds } = target;
  const live = { ...server.access, ...LIVE, topic: `live-${topic}`, seconds };
  await server.createTopic(live.topic, PARTITIONS);
  await evict(target);
  using throttle = throttleReads(server.pids, server.nodes[0]!.dataDir);
  const alone = await measure(loads.driver, 'open-loop', live, server.pids);

  const { promise: hasBegun, resolve: onBegin } = Promise.withResolvers<void>();
  const measuring = measure(loads.driver, 'open-loop', live, server.pids, { pid: loads.raw.pid, onBegin });
  const reading = Promise.race([hasBegun, measuring]).then(() => readOldData(target));
  // If one load fails, the other must still end before the next run uses its process.
  await Promise.allSettled([measuring, reading]);
  const [beside, speeds] = await Promise.all([measuring, reading]);
  await server.deleteTopic(live.topic);

  return {
    ...beside,
    ...speeds,
    aloneP99Ms: alone.p99Ms!,
    diskLimitMbPerSecond: throttle === undefined ? 0 : DISK_LIMIT.mbPerSecond,
    failures: alone.failures! + beside.failures!,
  };
}

export const backfill: LoadScenario = {
  kind: 'load',
  name: 'backfill',
  about:
    `One producer sends ${LIVE.rate} records of 1 KiB a second (linger 0 ms, ${PARTITIONS} partitions), and one consumer follows: first ` +
    `alone, then beside ${BACKFILLS} backfills. These read another topic that is not in the page cache (batches of 16 KiB, 1 MiB per ` +
    `partition and fetch). If possible, the broker's reads are limited to ${DISK_LIMIT.mbPerSecond} MB/s and ` +
    `${DISK_LIMIT.iops.toLocaleString('en')} IOPS. Latency is that of the live traffic, end to end.`,
  metrics: [
    'p99Ms',
    'aloneP99Ms',
    'backfillMbPerSecond',
    'p50Ms',
    'diskMbPerSecond',
    'diskLimitMbPerSecond',
    'brokerCores',
  ],
  set: 'full',
  needsStorage: true,
  partitions: PARTITIONS,
  lengthFactor: 2,
  fill: async ({ server, topic, loads, fillBytes }) => {
    const amount = { size: BATCH_BYTES, requests: Math.ceil(fillBytes / BATCH_BYTES), seconds: TIMEOUT_MS / 1000 };
    const options = { bootstrap: server.bootstrap, topic, partitions: PARTITIONS, window: PARTITIONS };
    await loads.raw.run('raw-produce', { ...options, ...amount }, TIMEOUT_MS);
  },
  run,
  findFault: ({ diskMbPerSecond, backfillMbPerSecond }) =>
    diskMbPerSecond! < backfillMbPerSecond! / 2
      ? 'the backfills were served from memory: use --work with a directory on a disk'
      : undefined,
};
