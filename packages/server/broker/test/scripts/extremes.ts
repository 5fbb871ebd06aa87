/**
 * Texts, numbers and counts at the limits of the protocol, for APIs that the controller handles, or with several
 * elements in a request.
 *
 * They may cause errors for the client that sends them, and nothing else.
 */
import {
  ApiKey,
  newAlterClientQuotasRequest,
  newAlterPartitionReassignmentsRequest,
  newCreatableTopic,
  newCreatableTopicConfig,
  newCreatePartitionsRequest,
  newCreateTopicsRequest,
  newDeleteTopicState,
  newDeleteTopicsRequest,
  newDescribeShareGroupOffsetsRequest,
  newDescribeShareGroupOffsetsRequestGroup,
  newElectLeadersRequest,
  newFeatureUpdateKey,
  newListOffsetsPartition,
  newListOffsetsRequest,
  newUpdateFeaturesRequest,
  newWriteTxnMarkersRequest,
} from '@skarab/protocol';
import { T0 } from '../transcript/normalise.ts';
import type { Recorder } from '../transcript/recorder.ts';
import type { Script } from '../transcript/script.ts';
import { batch, groupsReady, makeTopic, produce } from './messages.ts';

const TOPIC = 'extremes';
/** The longest text that a request can contain. An error message that repeats it does not fit into a response. */
const LONG = 'Q'.repeat(32_767);

/** Responses repeat the text. */
const shortened = {
  show: (response: object): unknown =>
    JSON.parse(JSON.stringify(response, (_, value) => (value === LONG ? '<long>' : value))),
};

const createTopic = (fields: Parameters<typeof newCreatableTopic>[0], timeoutMs = 5_000) =>
  newCreateTopicsRequest({
    timeoutMs,
    validateOnly: true,
    topics: [newCreatableTopic({ name: `${TOPIC}-new`, numPartitions: 1, replicationFactor: 1, ...fields })],
  });
const grow = (count: number, timeoutMs = 5_000) =>
  newCreatePartitionsRequest({ timeoutMs, validateOnly: true, topics: [{ name: TOPIC, count, assignments: null }] });
const reassign = (name: string, timeoutMs = 5_000) =>
  newAlterPartitionReassignmentsRequest({
    timeoutMs,
    topics: [{ name, partitions: [{ partitionIndex: 0, replicas: [1] }] }],
  });
const elect = (topic: string, timeoutMs = 5_000) =>
  newElectLeadersRequest({ timeoutMs, topicPartitions: [{ topic, partitions: [0] }] });
const setFeature = (feature: string, maxVersionLevel: number) =>
  newUpdateFeaturesRequest({ validateOnly: true, featureUpdates: [newFeatureUpdateKey({ feature, maxVersionLevel })] });

async function longTexts(r: Recorder): Promise<void> {
  await r.call('a long topic name', ApiKey.CREATE_TOPICS, 7, createTopic({ name: LONG }), shortened);
  const configs = [newCreatableTopicConfig({ name: 'retention.ms', value: LONG })];
  await r.call('a long configuration value', ApiKey.CREATE_TOPICS, 7, createTopic({ configs }), shortened);
  await r.call('elect leaders of a long topic name', ApiKey.ELECT_LEADERS, 2, elect(LONG), shortened);
  await r.call(
    'reassign replicas of a long topic name',
    ApiKey.ALTER_PARTITION_REASSIGNMENTS,
    1,
    reassign(LONG),
    shortened,
  );
  await r.call('a long feature name', ApiKey.UPDATE_FEATURES, 2, setFeature(LONG, 1), shortened);
  const entity = [{ entityType: 'user', entityName: 'extreme' }];
  const ops = [{ key: LONG, value: 1, remove: false }];
  const quota = newAlterClientQuotasRequest({ entries: [{ entity, ops }] });
  await r.call('a long quota name', ApiKey.ALTER_CLIENT_QUOTAS, 1, quota, shortened);
}

async function noTime(r: Recorder): Promise<void> {
  for (const timeoutMs of [0, -1]) {
    const within = `within ${timeoutMs} ms`;
    const remove = newDeleteTopicsRequest({ timeoutMs, topics: [newDeleteTopicState({ name: 'extremes-never' })] });
    await r.call(`a topic ${within}`, ApiKey.CREATE_TOPICS, 7, createTopic({}, timeoutMs));
    await r.call(`delete an unknown topic ${within}`, ApiKey.DELETE_TOPICS, 6, remove);
    await r.call(`partitions ${within}`, ApiKey.CREATE_PARTITIONS, 3, grow(3, timeoutMs));
    await r.call(`leaders ${within}`, ApiKey.ELECT_LEADERS, 2, elect(TOPIC, timeoutMs));
    await r.call(`replicas ${within}`, ApiKey.ALTER_PARTITION_REASSIGNMENTS, 1, reassign(TOPIC, timeoutMs));
  }
}

async function oddNames(r: Recorder): Promise<void> {
  for (const [feature, level] of [
    ['no.such', 0],
    ['no.such', 1],
    ['__proto__', 0],
  ] as const) {
    await r.call(`feature ${feature} at level ${level}`, ApiKey.UPDATE_FEATURES, 2, setFeature(feature, level));
  }

  const topics = [{ topicName: TOPIC, partitions: [0] }];
  const groups = ['extremes-group', ''].map((groupId) => newDescribeShareGroupOffsetsRequestGroup({ groupId, topics }));
  const offsets = newDescribeShareGroupOffsetsRequest({ groups });
  await r.call('offsets of share groups, one with an empty ID', ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS, 1, offsets);

  const marker = { producerEpoch: 0, transactionResult: true, coordinatorEpoch: 0, transactionVersion: 0 };
  const markers = [{ ...marker, producerId: -1n, topics: [{ name: TOPIC, partitionIndexes: [0] }] }];
  await r.call(
    'a marker with a negative producer ID',
    ApiKey.WRITE_TXN_MARKERS,
    1,
    newWriteTxnMarkersRequest({ markers }),
  );
}

async function largeRecords(r: Recorder): Promise<void> {
  const topic = `${TOPIC}-records`;
  await makeTopic(r, topic, { partitions: 1, configs: { 'max.decompressed.message.bytes': '108' } });
  const send = (title: string, size: number, compression: 'none' | 'gzip') => {
    const records = batch(['a'.repeat(100), 'b'.repeat(size)], { compression });
    return r.call(title, ApiKey.PRODUCE, 12, produce({ topic, records }));
  };
  await send('compressed records at max.decompressed.message.bytes', 100, 'gzip');
  await send('a compressed record above max.decompressed.message.bytes', 101, 'gzip');
  await send('an uncompressed record above max.decompressed.message.bytes', 101, 'none');

  // The broker compresses this record itself, and so finds it only in a search.
  const recompressed = `${TOPIC}-recompressed`;
  const configs = { 'max.decompressed.message.bytes': '108', 'compression.type': 'gzip' };
  await makeTopic(r, recompressed, { partitions: 1, configs });
  const records = batch(['a', 'b'.repeat(101)]);
  await r.call(
    'a large record that the topic compresses',
    ApiKey.PRODUCE,
    12,
    produce({ topic: recompressed, records }),
  );
  for (const [title, timestamp] of [
    ['before', T0],
    ['at', T0 + 1],
    ['by maximum at', -3],
  ] as const) {
    const partitions = [newListOffsetsPartition({ timestamp: BigInt(timestamp) })];
    const request = newListOffsetsRequest({ replicaId: -1, topics: [{ name: recompressed, partitions }] });
    await r.call(`a search ${title} a large record`, ApiKey.LIST_OFFSETS, 9, request);
  }
}

export const extremesScript: Script = {
  name: 'extremes',
  run: async (r, { port }) => {
    await makeTopic(r, TOPIC);
    await groupsReady(port);
    await longTexts(r);
    await noTime(r);
    await oddNames(r);
    await r.call('too many partitions', ApiKey.CREATE_PARTITIONS, 3, grow(60_000));
    await largeRecords(r);
  },
};
