/** What operators and clients may do to `__remote_log_metadata`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConfigResourceType, REMOTE_LOG_METADATA_TOPIC as METADATA } from '@skarab/config';
import {
  createPartitionsApi,
  deleteRecordsApi,
  deleteTopicsApi,
  ErrorCode,
  incrementalAlterConfigsApi,
  metadataApi,
  newCreatePartitionsRequest,
  newDeleteRecordsRequest,
  newDeleteTopicState,
  newDeleteTopicsRequest,
  newIncrementalAlterConfigsRequest,
  newMetadataRequest,
  newMetadataRequestTopic,
} from '@skarab/protocol';
import { PER_SEGMENT, TieredCluster, TOPIC, valuesUpTo } from './tiered-cluster.ts';

test('refuses to compact the metadata topic, and to add partitions to it', async (t) => {
  const tiered = await TieredCluster.start(t);
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);
  const topics = [{ name: METADATA, count: 3, assignments: null }];
  const { results } = await tiered.call(createPartitionsApi, newCreatePartitionsRequest({ topics, timeoutMs: 1000 }));
  const configs = [{ name: 'cleanup.policy', value: 'compact', configOperation: 0 }];
  const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: METADATA, configs }];
  const { responses } = await tiered.call(incrementalAlterConfigsApi, newIncrementalAlterConfigsRequest({ resources }));
  assert.deepEqual(
    [results[0]!.errorCode, responses[0]!.errorCode],
    [ErrorCode.INVALID_PARTITIONS, ErrorCode.INVALID_CONFIG],
  );
  assert.deepEqual(await tiered.consume(), valuesUpTo(5));
});

test('reports the copy lag while too few brokers run for the metadata topic, and lets no client create it', async (t) => {
  const properties = { 'rlmm.config.remote.log.metadata.topic.replication.factor': '3' };
  const tiered = await TieredCluster.start(t, { properties });
  const topics = [METADATA, 'other'].map((name) => newMetadataRequestTopic({ name }));
  await tiered.call(metadataApi, newMetadataRequest({ topics, allowAutoTopicCreation: true }));
  await tiered.until(() => tiered.cluster.controller.image.topics.byName.has('other'));
  assert.equal(tiered.cluster.controller.image.topics.byName.has(METADATA), false);
  await tiered.produce(2 * PER_SEGMENT + 1);
  const { led } = tiered.tiering().manager;
  assert.deepEqual(
    led.map(({ replica }) => replica.log.tier.copyLag.segments),
    [2],
  );
});

test('refuses to delete the metadata topic or its records until no tiered topic is left', async (t) => {
  const tiered = await TieredCluster.start(t, { configs: { 'remote.storage.enable': 'TRUE ' } });
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);
  const topicId = tiered.cluster.controller.image.topics.byName.get(METADATA)!.id;

  const deleteTopic = async (topic: Parameters<typeof newDeleteTopicState>[0]) => {
    const request = newDeleteTopicsRequest({ topics: [newDeleteTopicState(topic)], timeoutMs: 1000 });
    return (await tiered.call(deleteTopicsApi, request, 1)).responses[0]!.errorCode;
  };

  const deleteRecords = async () => {
    const topics = [{ name: METADATA, partitions: [{ partitionIndex: 0, offset: -1n }] }];
    const response = await tiered.call(deleteRecordsApi, newDeleteRecordsRequest({ topics, timeoutMs: 1000 }), 1);
    return response.topics[0]!.partitions[0]!.errorCode;
  };
  assert.deepEqual(
    [await deleteTopic({ name: METADATA }), await deleteTopic({ name: null, topicId }), await deleteRecords()],
    Array(3).fill(ErrorCode.POLICY_VIOLATION),
  );

  await deleteTopic({ name: TOPIC });
  await tiered.until(() => tiered.stored.length === 0);
  assert.deepEqual([await deleteRecords(), await deleteTopic({ name: METADATA })], [ErrorCode.NONE, ErrorCode.NONE]);
});

test('rejects configurations that would shorten the metadata topic, also by falling back to the defaults', async (t) => {
  const tiered = await TieredCluster.start(t);
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);

  const alter = async (name: string, value: string | null) => {
    const configs = [{ name, value, configOperation: value === null ? 1 : 0 }];
    const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: METADATA, configs }];
    const request = newIncrementalAlterConfigsRequest({ resources });
    return (await tiered.call(incrementalAlterConfigsApi, request)).responses[0]!.errorCode;
  };

  const shortening = {
    'retention.ms': '1',
    'retention.bytes': '1',
    'cleanup.policy': 'delete,compact',
  };
  const unclean = 'unclean.leader.election.enable';
  assert.deepEqual(
    [await alter(unclean, 'true'), await alter(unclean, null), await alter(unclean, 'false')],
    [ErrorCode.NONE, ErrorCode.INVALID_CONFIG, ErrorCode.NONE],
  );

  for (const [name, value] of Object.entries(shortening))
    assert.deepEqual(
      [await alter(name, value), await alter(name, null)],
      Array(2).fill(ErrorCode.INVALID_CONFIG),
      name,
    );

  assert.deepEqual(
    [await alter('retention.ms', ' -1'), await alter('segment.ms', '60000')],
    [ErrorCode.NONE, ErrorCode.NONE],
  );
});

test('applies neither the stored retention nor the defaults of brokers to a metadata topic that another program has created', async (t) => {
  const properties = {
    'rlmm.config.remote.log.metadata.topic.replication.factor': '3',
    'log.retention.bytes': '100000',
    'log.local.retention.bytes': '0',
  };
  const tiered = await TieredCluster.start(t, { properties });
  await tiered.run(tiered.cluster.createTopic({ topic: METADATA, partitions: 2, configs: { 'retention.ms': '1' } }));
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);
  await tiered.simulation.pass(500);
  const logs = tiered.cluster
    .broker(1)
    .server.replicas.ofTopic(METADATA)
    .map(({ log }) => [log.logStartOffset, log.config.retentionBytes]);
  assert.deepEqual(logs, Array(2).fill([0, -1]));
});
