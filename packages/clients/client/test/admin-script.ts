/**
 * Calls every method of `Admin` against one broker, and returns what they have resolved or rejected with, one call per
 * line. `admin-transcript.txt` contains the lines for JVM Kafka. To record it again:
 * `npm test -- --record packages/clients/client/test/admin.jvm`.
 */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Admin, AdminError, ClientError, Kafka, text } from '@skarab/client';
import { until } from '../../../../tests/harness/eventually.ts';

export const TRANSCRIPT_FILE: string = join(import.meta.dirname, 'admin-transcript.txt');
export const recordedTranscript = (): string[] => readFileSync(TRANSCRIPT_FILE, 'utf8').trimEnd().split('\n');

/** The configuration that the script needs. */
export const SCRIPT_CONFIG = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
};

type Calls = Readonly<Record<string, (admin: Admin) => Promise<unknown>>>;

const orders = (partition: number) => ({ topic: 'orders', partition });

async function untilFound(find: () => Promise<readonly unknown[]>): Promise<void> {
  await until(async () => (await find()).length > 0);
}

/**
 * JVM Kafka responds to a change before its broker has applied it. The broker applies changes in order, and ACLs last,
 * so a new ACL marks the end.
 */
async function untilApplied(admin: Admin): Promise<void> {
  const marker = { resourceType: 'GROUP', resourceName: randomUUID(), principal: 'User:x', operation: 'READ' } as const;
  await admin.createAcls(marker);
  await untilFound(() => admin.describeAcls({ resourceName: marker.resourceName }));
}

const TOPICS: Calls = {
  createTopics: (admin) =>
    admin.createTopics([
      { name: 'orders', partitions: 2, configs: { 'retention.ms': 86_400_000 } },
      { name: 'no/name' },
      { name: 'assigned', assignment: [[1], [1], [1]] },
    ]),
  'createTopics: exists': (admin) => admin.createTopics({ name: 'orders' }),
  'createTopics: validateOnly': (admin) => admin.createTopics({ name: 'imagined' }, { validateOnly: true }),
  listTopics: (admin) => admin.listTopics(),
  describeTopics: (admin) => admin.describeTopics('orders', { includeAuthorizedOperations: true }),
  'describeTopics: unknown': (admin) => admin.describeTopics(['orders', 'unknown']),
  'describeTopics: by ID': async (admin) => {
    const { topicId } = await admin.describeTopics('assigned');
    return admin.describeTopics({ topicId });
  },
  createPartitions: (admin) =>
    admin.createPartitions([
      { topic: 'orders', total: 3 },
      { topic: 'assigned', total: 1 },
    ]),
  deleteRecords: (admin) =>
    admin.deleteRecords([
      { ...orders(0), before: 2 },
      { ...orders(1), before: 'latest' },
    ]),
  'deleteRecords: out of range': (admin) => admin.deleteRecords({ ...orders(0), before: 1000 }),
  listOffsets: (admin) =>
    admin.listOffsets([
      { ...orders(0), at: 'earliest' },
      orders(1),
      { ...orders(2), at: 'max-timestamp' },
      { topic: 'assigned', partition: 0, at: new Date(0) },
    ]),
};

const CONFIGS: Calls = {
  alterConfigs: (admin) =>
    admin.alterConfigs([
      { type: 'TOPIC', name: 'orders', set: { 'max.message.bytes': 2000 }, append: { 'cleanup.policy': 'compact' } },
      { type: 'TOPIC', name: 'unknown', set: { 'max.message.bytes': 1 } },
      { type: 'BROKER', name: '1', set: { 'log.cleaner.threads': 2 } },
      { type: 'GROUP', name: 'readers', set: { 'consumer.session.timeout.ms': 50_000 } },
      { type: 'CLIENT_METRICS', name: 'all', set: { 'interval.ms': 60_000 } },
    ]),
  'alterConfigs: delete': (admin) => admin.alterConfigs({ type: 'TOPIC', name: 'orders', delete: ['retention.ms'] }),
  describeConfigs: (admin) =>
    admin.describeConfigs({ type: 'TOPIC', name: 'orders', configs: ['cleanup.policy'] }, { includeSynonyms: true }),
  'describeConfigs: broker': (admin) =>
    admin.describeConfigs({ type: 'BROKER', name: '1', configs: ['log.cleaner.threads'] }),
  listConfigResources: (admin) => admin.listConfigResources(['GROUP', 'CLIENT_METRICS']),
};

const GROUPS: Calls = {
  listGroups: (admin) => admin.listGroups(),
  'listGroups: filtered': (admin) => admin.listGroups({ types: ['Consumer'], states: ['Empty'] }),
  describeConsumerGroups: (admin) => admin.describeConsumerGroups(['readers', 'classic', 'unknown']),
  describeClassicGroups: (admin) => admin.describeClassicGroups('classic', { includeAuthorizedOperations: true }),
  describeShareGroups: (admin) => admin.describeShareGroups(['workers', 'readers']),
  describeStreamsGroups: (admin) => admin.describeStreamsGroups('unknown'),
  listGroupOffsets: (admin) => admin.listGroupOffsets(['readers', { groupId: 'unknown', partitions: [orders(0)] }]),
  alterGroupOffsets: (admin) =>
    admin.alterGroupOffsets('readers', [
      { ...orders(1), offset: 1, metadata: 'by hand' },
      { topic: 'unknown', partition: 0, offset: 0 },
    ]),
  'listGroupOffsets: changed': (admin) => admin.listGroupOffsets('readers'),
  deleteGroupOffsets: (admin) => admin.deleteGroupOffsets('readers', [orders(0), { topic: 'unknown', partition: 0 }]),
  removeGroupMembers: (admin) => admin.removeGroupMembers('readers', { instanceIds: ['absent'] }),
  'removeGroupMembers: all': (admin) => admin.removeGroupMembers('readers'),
  alterShareGroupOffsets: (admin) => admin.alterShareGroupOffsets('workers', { ...orders(0), offset: 3 }),
  listShareGroupOffsets: (admin) => admin.listShareGroupOffsets({ groupId: 'workers', partitions: [orders(0)] }),
  deleteShareGroupOffsets: (admin) => admin.deleteShareGroupOffsets('workers', ['orders', 'unknown']),
  deleteGroups: (admin) => admin.deleteGroups(['readers', 'workers', 'unknown']),
};

const TRANSACTIONS: Calls = {
  listTransactions: (admin) => admin.listTransactions({ states: ['Ongoing'] }),
  describeTransactions: (admin) => admin.describeTransactions(['bank', 'unknown']),
  describeProducers: (admin) => admin.describeProducers({ topic: 'payments', partition: 0 }),
  abortTransaction: async (admin) => {
    const payments = { topic: 'payments', partition: 0 };
    const { producers } = await admin.describeProducers(payments);
    const { producerId, producerEpoch } = producers[0]!;
    // The epoch of the coordinator is too low.
    return admin.abortTransaction({ ...payments, producerId, producerEpoch, coordinatorEpoch: -1 });
  },
  fenceProducers: (admin) => admin.fenceProducers(['bank']),
};

const read = { resourceType: 'TOPIC', resourceName: 'orders', principal: 'User:alice', operation: 'READ' } as const;
const mechanism = 'SCRAM-SHA-256';

const SECURITY: Calls = {
  createAcls: (admin) => admin.createAcls([read, { ...read, patternType: 'PREFIXED', permissionType: 'DENY' }]),
  'createAcls: invalid': (admin) => admin.createAcls([{ ...read, resourceName: '' }, read]),
  describeAcls: async (admin) => {
    const acls = await admin.describeAcls({ principal: 'User:alice', patternType: 'MATCH', resourceName: 'orders' });
    return acls.sort((a, b) => (a.patternType < b.patternType ? -1 : 1));
  },
  deleteAcls: (admin) => admin.deleteAcls({ permissionType: 'DENY' }),
  alterScramCredentials: (admin) =>
    admin.alterScramCredentials([
      { user: 'alice', mechanism, password: 'secret' },
      { user: 'bob', mechanism, password: null },
    ]),
  describeScramCredentials: (admin) => admin.describeScramCredentials(),
  'describeScramCredentials: unknown': (admin) => admin.describeScramCredentials(['alice', 'bob']),
  createDelegationToken: (admin) => admin.createDelegationToken({ renewers: ['User:bob'] }),
  renewDelegationToken: (admin) => admin.renewDelegationToken(new Uint8Array(8)),
  expireDelegationToken: (admin) => admin.expireDelegationToken(new Uint8Array(8)),
  describeDelegationTokens: (admin) => admin.describeDelegationTokens('User:alice'),
  alterQuotas: (admin) =>
    admin.alterQuotas([
      { entity: { user: 'alice', clientId: null }, quotas: { producer_byte_rate: 1000 } },
      { entity: { ip: '10.0.0.1' }, quotas: { unknown_rate: 1 } },
    ]),
  describeQuotas: (admin) => admin.describeQuotas({ entity: { user: 'alice' }, anyOf: ['clientId'] }),
};

const CLUSTER: Calls = {
  describeCluster: (admin) => admin.describeCluster({ includeAuthorizedOperations: true }),
  unregisterBroker: (admin) => admin.unregisterBroker(77),
  unregisterController: (admin) => admin.unregisterController(77),
  describeLogDirs: async (admin) => {
    const { logDirs } = await admin.describeLogDirs(1);
    return logDirs.map(({ replicas, error }) => [error, replicas.filter(({ topic }) => topic === 'payments').length]);
  },
  describeReplicaLogDirs: async (admin) => {
    const locations = await admin.describeReplicaLogDirs([
      { ...orders(0), brokerId: 1 },
      { topic: 'unknown', partition: 0, brokerId: 1 },
    ]);
    return locations.map(({ logDir, ...location }) => ({ ...location, hasLogDir: logDir !== undefined }));
  },
  alterReplicaLogDirs: (admin) => admin.alterReplicaLogDirs({ ...orders(0), brokerId: 1, logDir: '/nowhere' }),
  alterPartitionReassignments: (admin) =>
    admin.alterPartitionReassignments([
      { ...orders(0), replicas: [1] },
      { ...orders(1), replicas: [7] },
      { ...orders(2), replicas: null },
    ]),
  listPartitionReassignments: (admin) => admin.listPartitionReassignments(),
  electLeaders: (admin) => admin.electLeaders('PREFERRED', [orders(0), { topic: 'unknown', partition: 0 }]),
  describeFeatures: async (admin) => {
    const { features } = await admin.describeFeatures();
    return features;
  },
  updateFeatures: (admin) => admin.updateFeatures([{ name: 'group.version', level: 99 }], { validateOnly: true }),
  describeMetadataQuorum: async (admin) => {
    const { leaderId, voters, observers } = await admin.describeMetadataQuorum();
    return { leaderId, voters: voters.map(({ nodeId }) => nodeId), observers };
  },
  addRaftVoter: (admin) =>
    admin.addRaftVoter({
      nodeId: 1,
      directoryId: 'AAAAAAAAAAAAAAAAAAAAAQ',
      endpoints: [{ name: 'CONTROLLER', host: '127.0.0.1', port: 9 }],
    }),
  removeRaftVoter: (admin) => admin.removeRaftVoter({ nodeId: 9, directoryId: 'AAAAAAAAAAAAAAAAAAAAAQ' }),
  deleteTopics: (admin) => admin.deleteTopics(['orders', 'unknown', 'payments']),
};

/** Returns the lines of the transcript. */
export async function runAdminScript(bootstrapServers: string): Promise<string[]> {
  const kafka = new Kafka({ bootstrapServers });
  await using admin = kafka.admin();
  const transcript: string[] = [];

  const run = async (calls: Calls): Promise<void> => {
    for (const [name, call] of Object.entries(calls)) {
      const result = await call(admin).then((value) => value ?? 'done', errorOf);
      transcript.push(masked(`${name} → ${JSON.stringify(result, withoutConfigs)}`));
      if (/^(create|alter|delete)/.test(name)) await untilApplied(admin);
    }
  };

  await admin.createTopics([{ name: 'readable', partitions: 1 }, { name: 'payments' }]);
  const { createTopics, ...topics } = TOPICS;
  await run({ createTopics: createTopics! });
  await fill(kafka);
  await run(topics);
  await run(CONFIGS);
  await joinGroups(kafka);
  await run(GROUPS);

  await using producer = kafka.producer({ transactionalId: 'bank', value: text });
  const transaction = await producer.beginTransaction();
  await transaction.send({ topic: 'payments', value: '5' });
  await run(TRANSACTIONS);

  // Fails, because the producer is fenced.
  await transaction.abort().catch(() => {});
  await run(SECURITY);
  await run(CLUSTER);
  return transcript;
}

async function fill(kafka: Kafka): Promise<void> {
  await using producer = kafka.producer({ value: text });
  for (const partition of [0, 0, 0, 1, 1]) await producer.send({ topic: 'orders', partition, value: 'tea' });
  await producer.send({ topic: 'readable', value: 'tea' });
}

/** Leaves a group of each protocol with an offset. */
async function joinGroups(kafka: Kafka): Promise<void> {
  for (const [groupId, groupProtocol] of [
    ['readers', 'consumer'],
    ['classic', 'classic'],
  ] as const) {
    await using consumer = kafka.consumer({ groupId, groupProtocol, topics: 'readable', autoOffsetReset: 'earliest' });
    for await (const record of consumer) {
      await consumer.commit(record);
      break;
    }
  }
  const stop = new AbortController();
  await using worker = kafka.shareConsumer({ groupId: 'workers', topics: 'readable', signal: stop.signal });
  const reading = worker.forEach(() => {});
  await using admin = kafka.admin();
  await untilFound(() => admin.listGroups({ types: ['Share'], states: ['Stable'] }));
  stop.abort();
  await reading;
}

function errorOf(error: unknown): unknown {
  if (!(error instanceof ClientError)) throw error;
  const { code, message, retriable } = error;
  if (!(error instanceof AdminError)) return { code, message, retriable };
  const failures = [...error.failures].map(([name, failure]) => `${name}: ${failure.code}`);
  return { code, message, retriable, failures, results: error.results };
}

/** Other tests compare the configurations of new topics. */
function withoutConfigs(key: string, value: unknown): unknown {
  return key === 'configs' && Array.isArray(value) && value.length > 5 ? `${value.length} configurations` : value;
}

/** Hides what differs each time. */
function masked(line: string): string {
  return line
    .replaceAll(/"(topicId|clusterId)":"[^"]+"/g, '"$1":"ID"')
    .replaceAll(/"(port|producerId|startTimestamp|lastTimestamp)":\d+/g, '"$1":0')
    .replaceAll(/directoryId=[\w-]+/g, 'directoryId=ID');
}
