/** Kills, pauses and restarts real nodes that tier to a real S3 server. The environment variable SEED is optional. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { foregroundClock as clock, silentLogger, systemRandom } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { iterateBatches } from '@skarab/records';
import { MemoryStorage } from '@skarab/storage';
import { auditStore, openSegmentStore, parseStoreSettings, REMOTE_LOG_METADATA_TOPIC } from '@skarab/tiered';
import { ClusterWatch } from '../../harness/cluster/cluster-watch.ts';
import type { ProcessCluster } from '../../harness/cluster/process-cluster.ts';
import { replicaDigest } from '../../harness/cluster/replicas.ts';
import { eventually } from '../../harness/eventually.ts';
import { skarab } from '../../harness/raw-client/brokers.ts';
import { RawClient } from '../../harness/raw-client/raw-client.ts';
import { type S3Server, startS3Server } from '../../harness/s3/s3-server.ts';
import { SEED } from '../../harness/seeds.ts';
import { runChaos, TOPIC } from '../../system/durability/chaos/chaos.ts';
import { rawClient } from '../../system/durability/chaos/raw-client.ts';
import { fetchPartition } from '../../system/durability/verify.ts';
import { requireThirdParty } from '../harness.ts';

const PARTITIONS = 2;
const PREFIX = 'tier/';
const PATIENCE_MS = 300_000;

const PROPERTIES = {
  'remote.log.storage.system.enable': 'true',
  'rsm.config.request.timeout.ms': '15000',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
  'remote.log.manager.task.interval.ms': '200',
  // The audit takes a response without records for a fault.
  'remote.fetch.max.wait.ms': '20000',
  'log.retention.check.interval.ms': '200',
  'log.initial.task.delay.ms': '200',
};

const storeProperties = ({ endpoint, bucket, credentials }: S3Server): Record<string, string> => ({
  url: `s3://${bucket}/${PREFIX}?endpoint=${endpoint}`,
  'storage.aws.access.key.id': credentials.accessKeyId,
  'storage.aws.secret.access.key': credentials.secretAccessKey,
});

/** Waits until there are no problems. */
async function untilNone(what: string, problemsOf: () => Promise<readonly string[]>): Promise<void> {
  await eventually(async () => assert.deepEqual((await problemsOf()).slice(0, 5), []), {
    what,
    timeoutMs: PATIENCE_MS,
  });
}

async function localRecords({ brokers }: ProcessCluster): Promise<string[]> {
  const digestOf = (dataDir: string, partition: number): string => {
    try {
      return replicaDigest(dataDir, TOPIC, partition) ?? 'no log';
    } catch {
      return 'a segment that is being deleted';
    }
  };
  const all = brokers.flatMap(({ dataDir }) => Array.from({ length: PARTITIONS }, (_, i) => digestOf(dataDir, i)));
  return all.filter((digest) => !digest.startsWith('0 bytes'));
}

/** Compares the bucket with the metadata topic. */
async function audit(cluster: ProcessCluster, server: S3Server) {
  const context = { clock, random: systemRandom, logger: silentLogger, storage: new MemoryStorage() };
  const watch = new ClusterWatch(
    REMOTE_LOG_METADATA_TOPIC,
    new Map(cluster.brokers.map(({ id, port }) => [id, port!])),
  );
  await watch.refresh();
  const client = await RawClient.connect(watch.leaderPort(0)!);
  const store = await openSegmentStore(parseStoreSettings(new Map(Object.entries(storeProperties(server)))), context);
  let offset = 0;

  const readMetadata = async (apply: (value: Uint8Array) => void): Promise<'whole'> => {
    for (let endOffset = offset + 1; offset < endOffset; ) {
      const { records, highWatermark } = await fetchPartition(client, REMOTE_LOG_METADATA_TOPIC, 0, offset);
      endOffset = highWatermark;
      for (const batch of iterateBatches(records)) {
        for (const { value } of batch.records()) apply(value!);
        offset = batch.nextOffset;
      }
    }
    return 'whole';
  };

  const inspected = {
    readMetadata,
    topics: async () => [],
    isTiered: async () => true,
    offsets: async () => 'unknown' as const,
  };

  try {
    return await auditStore({ store, cluster: inspected, onListed: () => {}, signal: new AbortController().signal });
  } finally {
    client.close();
    await store.close();
  }
}

test('every acknowledged record is read from S3 after kills, and the bucket has only what the metadata names', async (t) => {
  const software = await requireThirdParty(t, 'seaweedfs');
  if (software === undefined) return;
  t.diagnostic(`SEED=${SEED}`);
  const server = await startS3Server(software.weed);
  t.after(server.stop);
  const settings = Object.entries(storeProperties(server)).map(([name, value]) => [`rsm.config.${name}`, value]);

  const aroundAudit = async (cluster: ProcessCluster, readAll: () => Promise<void>): Promise<void> => {
    await untilNone('records are still on disk', () => localRecords(cluster));
    await readAll();
    let segmentCount = 0;

    await untilNone('the bucket and the metadata differ', async () => {
      const found = await audit(cluster, server);
      segmentCount = found.segmentCount;
      assert.deepEqual(found.missing, []);
      const unfinished = found.unfinishedCount > 0 ? [`${found.unfinishedCount} unfinished segments`] : [];
      return [
        ...unfinished,
        ...[...found.orphaned, ...found.unlisted].map(({ key }) => key),
        ...(await server.uploads()),
      ];
    });
    t.diagnostic(`${segmentCount} remote segments`);
    assert.ok(segmentCount > 2 * PARTITIONS, 'nothing was copied during the faults');

    const admin = new Kafka({ bootstrapServers: cluster.bootstrapServers }).admin();
    await admin.deleteTopics(TOPIC).finally(() => admin.close());
    await untilNone('objects of the deleted topic remain', () => server.keys(PREFIX + TOPIC));
  };

  const { violations, faults } = await runChaos({
    distribution: skarab,
    nodes: 3,
    clients: [rawClient],
    partitions: PARTITIONS,
    firstFaults: ['kill leader', 'kill all'],
    durationMs: 8000,
    seed: SEED,
    maxPauseMs: 1000,
    rolling: false,
    properties: { ...PROPERTIES, ...Object.fromEntries(settings) },
    configs: { 'remote.storage.enable': 'true', 'segment.ms': '150', 'local.retention.ms': '500' },
    aroundAudit,
    say: (line) => t.diagnostic(line),
  });
  assert.deepEqual(violations, []);
  assert.ok(faults.length >= 2, 'too few faults');
});
