/**
 * The nodes and topics of the production soak. Everything that expires after hours or days by default expires within
 * minutes here, so that a node without a leak reaches a steady state during the warm-up.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { type Admin, Kafka } from '@skarab/client';
import { ProcessCluster } from '../../../harness/cluster/process-cluster.ts';
import { ca } from '../../../harness/cluster/threads.ts';
import { eventually } from '../../../harness/eventually.ts';
import { skarab } from '../../../harness/raw-client/brokers.ts';
import { PARTITIONS, TOPIC } from './changing-groups.ts';
import { COMPACTED, JOBS } from './visits.ts';

const PASSWORD = 'secret';
const MECHANISM = 'SCRAM-SHA-512';
const CHECK_MS = '5000';
const SEGMENT_BYTES = 256 * 1024;
/** With this load, the default of 64 MiB would take half an hour to fill. */
const CHUNK_CACHE_BYTES = 16 * 2 ** 20;

export const samplesFile = (directory: string, id: number): string => join(directory, `samples-${id}`);

export function connectTo(cluster: ProcessCluster, username: string, password = PASSWORD, clientId = username): Kafka {
  const { bootstrapServers } = cluster;
  return new Kafka({
    bootstrapServers,
    clientId,
    tls: { ca: ca.cert },
    sasl: { mechanism: MECHANISM, username, password },
  });
}

/** The bucket and the samples are in `directory`. Node 1 leaks if `hasLeak` is true. */
export function startProductionCluster(directory: string, expiryMs: number, hasLeak: boolean): Promise<ProcessCluster> {
  const bucket = join(directory, 'bucket');
  mkdirSync(bucket);
  const login = `org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="${PASSWORD}";`;

  return ProcessCluster.start({
    nodes: [1, 2, 3].map((id) => ({
      id,
      roles: 'broker,controller',
      distribution: skarab,
      env: {
        NODE_OPTIONS: `--import=${import.meta.resolve('./probe.ts')}`,
        SOAK_SAMPLES: samplesFile(directory, id),
        SOAK_LEAK: String(hasLeak && id === 1),
      },
    })),
    hasThreads: true,
    formatOptions: ['admin', 'app'].flatMap((name) => [
      '--add-scram',
      `${MECHANISM}=[name=${name},password=${PASSWORD}]`,
    ]),
    properties: {
      'listener.security.protocol.map': 'CONTROLLER:SSL,PLAINTEXT:SASL_SSL',
      'listener.name.controller.ssl.client.auth': 'required',
      'sasl.enabled.mechanisms': MECHANISM,
      'sasl.mechanism.inter.broker.protocol': MECHANISM,
      'listener.name.plaintext.scram-sha-512.sasl.jaas.config': login,
      'connections.max.reauth.ms': String(expiryMs),
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin;User:CN=node',
      'auto.create.topics.enable': 'false',
      'min.insync.replicas': '2',
      'transaction.state.log.min.isr': '2',
      'remote.log.storage.system.enable': 'true',
      'rsm.config.url': `file://${bucket}`,
      'rsm.config.fetch.chunk.cache.memory.size': String(CHUNK_CACHE_BYTES),
      'rsm.config.fetch.indexes.cache.retention.ms': String(expiryMs),
      'rsm.config.fetch.manifest.cache.retention.ms': String(expiryMs),
      'rlmm.config.remote.log.metadata.topic.num.partitions': '3',
      'remote.log.manager.task.interval.ms': CHECK_MS,
      'log.initial.task.delay.ms': CHECK_MS,
      'log.retention.check.interval.ms': CHECK_MS,
      'log.cleaner.backoff.ms': CHECK_MS,
      'log.segment.delete.delay.ms': CHECK_MS,
      'producer.id.expiration.ms': String(expiryMs),
      'producer.id.expiration.check.interval.ms': CHECK_MS,
      'transactional.id.expiration.ms': String(expiryMs),
      'transaction.remove.expired.transaction.cleanup.interval.ms': CHECK_MS,
      'offsets.retention.minutes': String(Math.ceil(expiryMs / 60_000)),
      'offsets.retention.check.interval.ms': CHECK_MS,
    },
  });
}

/** Creates the topics, and the ACLs of the user `app`. */
export async function createResources(admin: Admin, expiryMs: number): Promise<void> {
  const resourceTypes = ['TOPIC', 'GROUP', 'TRANSACTIONAL_ID'] as const;
  const acl = { principal: 'User:app', operation: 'ALL', resourceName: TOPIC, patternType: 'PREFIXED' } as const;
  await admin.createAcls(resourceTypes.map((resourceType) => ({ ...acl, resourceType })));
  await eventually(async () => (await admin.describeCluster()).nodes.length === 3, 'all brokers');

  const topics = {
    [TOPIC]: { 'remote.storage.enable': true, 'local.retention.ms': Math.round(expiryMs / 8) },
    [COMPACTED]: { 'cleanup.policy': 'compact', 'delete.retention.ms': expiryMs },
    [JOBS]: { 'segment.ms': expiryMs },
  };
  for (const [name, own] of Object.entries(topics)) {
    const configs = { 'internal.segment.bytes': SEGMENT_BYTES, 'retention.ms': expiryMs, ...own };
    await admin.ensureTopic({ name, partitions: name === TOPIC ? PARTITIONS : 2, replicationFactor: 3, configs });
  }

  const set = { 'share.auto.offset.reset': 'earliest', 'share.isolation.level': 'read_committed' };
  await admin.alterConfigs({ type: 'GROUP', name: JOBS, set });
}
