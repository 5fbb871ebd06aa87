/** The effects of broker configurations on the topics that brokers create, and on their records. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { ConfigResourceType } from '@skarab/config';
import {
  deleteTopicsApi,
  ErrorCode,
  findCoordinatorApi,
  metadataApi,
  newDeleteTopicState,
  newDeleteTopicsRequest,
  newFindCoordinatorRequest,
  newMetadataRequest,
  newMetadataRequestTopic,
} from '@skarab/protocol';
import { BrokerCluster } from '../../src/testing/index.ts';
import { logsOf } from '../replication/replica-view.ts';
import { connect, produce } from '../replication/test-producer.ts';

test('topics that brokers create have the configured partitions, replicas and segments', async (t) => {
  const cluster = await BrokerCluster.start({
    brokers: 2,
    properties: {
      'num.partitions': '3',
      'default.replication.factor': '1',
      'offsets.topic.num.partitions': '4',
      'offsets.topic.replication.factor': '1',
      'offsets.topic.segment.bytes': '2000000',
      'transaction.state.log.num.partitions': '5',
      'transaction.state.log.replication.factor': '2',
      'transaction.state.log.min.isr': '1',
      'transaction.state.log.segment.bytes': '3000000',
      'share.coordinator.state.topic.num.partitions': '6',
      'share.coordinator.state.topic.replication.factor': '1',
      'share.coordinator.state.topic.min.isr': '1',
      'share.coordinator.state.topic.segment.bytes': '4000000',
    },
  });

  t.after(() => cluster.close());
  const connection = await connect({ host: '127.0.0.1', port: cluster.broker(1).port });
  t.after(() => connection.close());
  const topics = [newMetadataRequestTopic({ name: 'orders' })];
  await connection.send(metadataApi, newMetadataRequest({ topics, allowAutoTopicCreation: true }));
  for (const [keyType, key] of ['g', 't', 'g:5L6g3nShT-eMCtK--X86sw:0'].entries())
    await connection.send(findCoordinatorApi, newFindCoordinatorRequest({ keyType, coordinatorKeys: [key] }));

  const names = ['orders', '__consumer_offsets', '__transaction_state', '__share_group_state'];
  const { controller } = cluster;
  await cluster.until(() => names.every((name) => controller.image.topics.byName.has(name)));
  const facts = names.map((name) => {
    const { partitions } = controller.image.topics.byName.get(name)!;
    const configs = controller.image.configs.get(ConfigResourceType.TOPIC, name);
    const [segment, minIsr] = ['segment.bytes', 'min.insync.replicas'].map((config) => configs.get(config));
    return [partitions.length, partitions[0]!.replicas.length, segment, minIsr];
  });
  assert.deepEqual(facts, [
    [3, 1, undefined, undefined],
    [4, 1, '2000000', undefined],
    [5, 2, '3000000', '1'],
    [6, 1, '4000000', '1'],
  ]);
});

test('brokers neither create nor delete topics if the configuration forbids it', async (t) => {
  const cluster = await BrokerCluster.start({
    brokers: 1,
    properties: { 'auto.create.topics.enable': 'false', 'delete.topic.enable': 'false' },
  });
  t.after(() => cluster.close());
  await cluster.createTopic({ topic: 'kept', partitions: 1 });
  const connection = await connect({ host: '127.0.0.1', port: cluster.broker(1).port });
  t.after(() => connection.close());
  const topics = [newMetadataRequestTopic({ name: 'missing' })];
  const metadata = await connection.send(metadataApi, newMetadataRequest({ topics, allowAutoTopicCreation: true }));
  assert.equal(metadata.topics[0]?.errorCode, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  const deletion = newDeleteTopicsRequest({ topics: [newDeleteTopicState({ name: 'kept' })], timeoutMs: 1000 });
  const { responses } = await connection.send(deleteTopicsApi, deletion);
  assert.equal(responses[0]?.errorCode, ErrorCode.TOPIC_DELETION_DISABLED);
  assert.deepEqual([...cluster.controller.image.topics.byName.keys()], ['kept']);
});

test('the defaults of the broker apply to the records of its topics', async (t) => {
  const cluster = await BrokerCluster.start({
    brokers: 1,
    properties: { 'message.max.bytes': '60000', 'compression.type': 'gzip', 'compression.gzip.level': '1' },
  });
  t.after(() => cluster.close());
  await cluster.createTopic({ topic: 'fast', partitions: 1 });
  await cluster.createTopic({ topic: 'small', partitions: 1, configs: { 'compression.gzip.level': '9' } });

  const connection = await connect({ host: '127.0.0.1', port: cluster.broker(1).port });
  t.after(() => connection.close());
  const sizes: number[] = [];
  const values = Array.from({ length: 1500 }, (_, i) => `order ${i * i} of ${i % 7}`);

  for (const name of ['fast', 'small']) {
    const topicId = cluster.controller.image.topics.byName.get(name)!.id;
    const { errorCode } = await produce(connection, { topicId, partition: 0, values });
    assert.equal(errorCode, ErrorCode.NONE);
    sizes.push([...logsOf(cluster, name, 0).values()][0]!.size);
    const random = seededRandom(1);
    const incompressible = Array.from({ length: 60_000 }, () => random.int(1e6).toString(36));
    const large = await produce(connection, { topicId, partition: 0, values: incompressible });
    assert.equal(large.errorCode, ErrorCode.MESSAGE_TOO_LARGE);
  }
  assert.ok(sizes[1]! < sizes[0]!, `${sizes} bytes`);
});
