/**
 * Every public method of every handle in every state, as docs/client/states.md describes them. A new method fails these
 * tests until it is listed.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FAST_GROUPS } from '@skarab/client/testing';
import { type Admin, type Consumer, Kafka, logLevel, type Producer, type Transaction } from '@skarab/kafkajs';
import { startBroker } from '@skarab/testing';
import { type Calls, checkStates } from '../../../../tests/harness/client-tests/state-table.ts';

const topic = 't';
const record = { topic, messages: [{ value: 'v' }] };
let serial = 0;

async function openKafka(): Promise<Kafka & AsyncDisposable> {
  const authorizer = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
  const broker = await startBroker({ config: { ...FAST_GROUPS, ...authorizer } });
  await broker.createTopic({ topic, partitions: 1 });
  await broker.produce(topic, 'v');
  const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING });
  return Object.assign(kafka, { [Symbol.asyncDispose]: () => broker.close() });
}

function assertListsAll(handle: object, calls: object): void {
  const methods = Object.entries(handle).flatMap(([name, value]) => (typeof value === 'function' ? [name] : []));
  assert.deepEqual(Object.keys(calls).sort(), methods.sort());
}

/** The calls of every client that always work. */
function commonCalls(states: readonly string[]): Calls<Producer | Consumer | Admin> {
  const always = states.map(() => 'ok').join(' ');
  return {
    connect: [(handle) => handle.connect(), always],
    disconnect: [(handle) => handle.disconnect(), always],
    logger: [(handle) => handle.logger(), always],
    on: [(handle) => (handle as Admin).on((handle as Admin).events.CONNECT, () => {}), always],
  };
}

/** Ends a client after the call under test, which may be a `connect` that is still waiting. */
function preparedOf<Handle extends Producer | Consumer | Admin>(handle: Handle) {
  let connecting: Promise<unknown> | undefined;
  const connect = () => {
    connecting = handle.connect();
    return connecting;
  };
  const end = async (): Promise<void> => {
    await Promise.allSettled([connecting]);
    await handle.disconnect();
  };
  return { handle: { ...handle, connect }, end };
}

test('a producer', async () => {
  await using kafka = await openKafka();
  const states = ['new', 'connected', 'disconnecting', 'disconnected'];

  const prepare = async (state: string) => {
    const handle = kafka.producer({ transactionalId: `p${serial++}` });
    if (state !== 'new') await handle.connect();
    // A pending send keeps it in this state.
    if (state === 'disconnecting') void Promise.all([handle.send(record), handle.disconnect()]);
    if (state === 'disconnected') await handle.disconnect();
    return preparedOf(handle);
  };

  const calls: Calls<Producer> = {
    ...commonCalls(states),
    send: [(producer) => producer.send(record), 'no ok no no'],
    sendBatch: [(producer) => producer.sendBatch({ topicMessages: [record] }), 'no ok no no'],
    transaction: [(producer) => producer.transaction(), 'no ok no no'],
    isIdempotent: [(producer) => producer.isIdempotent(), 'ok ok ok ok'],
  };
  assertListsAll(kafka.producer(), calls);
  await checkStates(states, prepare, calls);
});

test('a transaction', async () => {
  await using kafka = await openKafka();

  const prepare = async (state: string) => {
    const producer = kafka.producer({ transactionalId: `p${serial++}` });
    await producer.connect();
    const handle = await producer.transaction();
    assertListsAll(handle, calls);
    await handle.send(record);
    if (state === 'failed') await assert.rejects(handle.send({ topic, messages: undefined as never }));
    if (state === 'ending') void handle.commit();
    if (state === 'committed' || state === 'succeeded') await handle.commit();
    if (state === 'aborted') await handle.abort();
    if (state === 'disconnected') await producer.disconnect();
    const successor = state === 'succeeded' ? await producer.transaction() : undefined;
    const end = async (): Promise<void> => {
      await successor?.commit();
      await producer.disconnect();
    };
    return { handle, end };
  };

  const offsets = { consumerGroupId: 'g', topics: [{ topic, partitions: [{ partition: 0, offset: '0' }] }] };
  const isActive = (transaction: Transaction) => transaction.isActive() || Promise.reject('false');
  const calls: Calls<Transaction> = {
    send: [(transaction) => transaction.send(record), 'ok ok no no no no no'],
    sendBatch: [(transaction) => transaction.sendBatch({ topicMessages: [record] }), 'ok ok no no no no no'],
    sendOffsets: [(transaction) => transaction.sendOffsets(offsets), 'ok ok no no no no no'],
    commit: [(transaction) => transaction.commit(), 'ok no no no no no no'],
    abort: [(transaction) => transaction.abort(), 'ok ok no no no no no'],
    isActive: [isActive, 'ok ok ok false false false false'],
  };
  await checkStates(['open', 'failed', 'ending', 'committed', 'aborted', 'succeeded', 'disconnected'], prepare, calls);
});

test('a consumer', async () => {
  await using kafka = await openKafka();
  const states = ['idle', 'joining', 'running', 'stopping', 'queued', 'restarting', 'crashed', 'disconnected'];

  const prepare = async (state: string) => {
    const fails = state === 'restarting' || state === 'crashed';
    const retry = { retries: 0, initialRetryTime: 600_000, restartOnFailure: async () => state === 'restarting' };
    const handle = kafka.consumer({ groupId: `g${serial++}`, maxWaitTimeInMs: 20, retry });
    const [called, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const crashed = new Promise((resolve) => handle.on(handle.events.CRASH, resolve));
    const eachMessage = (): Promise<void> => {
      called.resolve();
      return fails ? Promise.reject(new Error('the handler has failed')) : released.promise;
    };
    await handle.subscribe({ topic, fromBeginning: true });
    if (state !== 'idle') void handle.run({ eachMessage });
    if (state !== 'idle' && state !== 'joining') await (fails ? crashed : called.promise);
    if (state === 'stopping' || state === 'queued') void handle.stop();
    if (state === 'queued') void handle.run({ eachMessage });
    if (state === 'disconnected') await Promise.all([handle.disconnect(), released.resolve()]);
    return { ...preparedOf(handle), release: released.resolve };
  };

  const position = { topic, partition: 0, offset: '0' };
  const [always, withRun] = ['ok ok ok ok ok ok ok ok', 'no ok ok ok no no no no'];
  const calls: Calls<Consumer> = {
    ...commonCalls(states),
    subscribe: [(consumer) => consumer.subscribe({ topic }), 'ok no no ok no no ok ok'],
    run: [(consumer) => consumer.run({ eachMessage: async () => {} }), always],
    stop: [(consumer) => consumer.stop(), always],
    commitOffsets: [(consumer) => consumer.commitOffsets([position]), withRun],
    seek: [(consumer) => consumer.seek(position), withRun],
    pause: [(consumer) => consumer.pause([{ topic }]), withRun],
    resume: [(consumer) => consumer.resume([{ topic }]), withRun],
    paused: [(consumer) => consumer.paused(), always],
    describeGroup: [(consumer) => consumer.describeGroup(), always],
  };
  assertListsAll(kafka.consumer({ groupId: 'g' }), calls);
  await checkStates(states, prepare, calls);
});

test('an admin client connects by itself in every state', async () => {
  await using kafka = await openKafka();
  const states = ['new', 'connected', 'disconnected'];
  const prepare = async (state: string) => {
    const handle = kafka.admin();
    if (state !== 'new') await handle.connect();
    if (state === 'disconnected') await handle.disconnect();
    return preparedOf(handle);
  };

  const other = kafka.admin();
  const newTopic = async (): Promise<string> => {
    const name = `t${serial++}`;
    await other.createTopics({ topics: [{ topic: name, numPartitions: 1 }] });
    return name;
  };

  const offsets = [{ partition: 0, offset: '0' }];
  const newGroup = async (): Promise<string> => {
    const groupId = `g${serial++}`;
    await other.setOffsets({ groupId, topic, partitions: offsets });
    return groupId;
  };

  const acl = {
    resourceType: 2,
    resourceName: 'other',
    resourcePatternType: 3,
    principal: 'User:a',
    host: '*',
    operation: 3,
    permissionType: 3,
  } as const;
  const resource = { type: 2, name: topic } as const;

  const work: Record<string, (admin: Admin) => Promise<unknown>> = {
    createTopics: (admin) => admin.createTopics({ topics: [{ topic: `t${serial++}` }] }),
    createPartitions: async (admin) =>
      admin.createPartitions({ topicPartitions: [{ topic: await newTopic(), count: 2 }] }),
    deleteTopics: async (admin) => admin.deleteTopics({ topics: [await newTopic()] }),
    listTopics: (admin) => admin.listTopics(),
    fetchTopicMetadata: (admin) => admin.fetchTopicMetadata({ topics: [topic] }),
    fetchTopicOffsets: (admin) => admin.fetchTopicOffsets(topic),
    fetchTopicOffsetsByTimestamp: (admin) => admin.fetchTopicOffsetsByTimestamp(topic, 0),
    deleteTopicRecords: (admin) => admin.deleteTopicRecords({ topic, partitions: offsets }),
    fetchOffsets: (admin) => admin.fetchOffsets({ groupId: 'g', topics: [topic] }),
    setOffsets: (admin) => admin.setOffsets({ groupId: 'g', topic, partitions: offsets }),
    resetOffsets: (admin) => admin.resetOffsets({ groupId: 'g', topic, earliest: true }),
    listGroups: (admin) => admin.listGroups(),
    describeGroups: (admin) => admin.describeGroups(['g']),
    deleteGroups: async (admin) => admin.deleteGroups([await newGroup()]),
    describeCluster: (admin) => admin.describeCluster(),
    describeConfigs: (admin) => admin.describeConfigs({ resources: [resource], includeSynonyms: false }),
    alterConfigs: (admin) =>
      admin.alterConfigs({ resources: [{ ...resource, configEntries: [] }], validateOnly: true }),
    createAcls: (admin) => admin.createAcls({ acl: [acl] }),
    describeAcls: (admin) => admin.describeAcls(acl),
    deleteAcls: (admin) => admin.deleteAcls({ filters: [acl] }),
    alterPartitionReassignments: (admin) =>
      admin.alterPartitionReassignments({
        topics: [{ topic, partitionAssignment: [{ partition: 0, replicas: [1] }] }],
      }),
    listPartitionReassignments: (admin) => admin.listPartitionReassignments({}),
  };

  const calls: Calls<Admin> = {
    ...commonCalls(states),
    ...Object.fromEntries(Object.entries(work).map(([name, call]) => [name, [call, 'ok ok ok']])),
  };
  assertListsAll(other, calls);
  await checkStates(states, prepare, calls);
  await other.disconnect();
});
