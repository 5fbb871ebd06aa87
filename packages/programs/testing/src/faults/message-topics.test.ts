import assert from 'node:assert/strict';
import { test } from 'node:test';
import { randomUuid, seededRandom } from '@skarab/base';
import {
  newAddPartitionsToTxnRequest,
  newAddPartitionsToTxnTransaction,
  newDeleteTopicState,
  newDeleteTopicsRequest,
  newDescribeConfigsRequest,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newFetchRequestFetchTopic,
  newOffsetFetchRequest,
  newOffsetFetchRequestGroup,
} from '@skarab/protocol';
import { selectTopics } from './message-topics.ts';

const id = randomUuid(seededRandom(1).bytes);
const nameOf = (topicId: string): string | undefined => (topicId === id ? 'orders' : undefined);
const isSelected = (topic: string, partition: number | undefined): boolean =>
  topic === 'orders' && (partition === undefined || partition === 1);
const select = <T extends object>(request: T, keepsOthers = false): T =>
  selectTopics(request, { isSelected, keepsOthers, nameOf }).value;

test('selects partitions by the name of their topic', () => {
  const topics = [
    { name: 'orders', partitions: [0, 1] },
    { name: 'events', partitions: [1] },
  ];
  const transactions = [newAddPartitionsToTxnTransaction({ transactionalId: 'a', topics })];
  const [transaction] = select(newAddPartitionsToTxnRequest({ transactions })).transactions;
  assert.deepEqual(transaction?.topics, [{ name: 'orders', partitions: [1] }]);
});

test('selects partitions by the ID of their topic', () => {
  const partitions = [0, 1].map((partition) => newFetchRequestFetchPartition({ partition }));
  const [topic] = select(newFetchRequest({ topics: [newFetchRequestFetchTopic({ topicId: id, partitions })] })).topics;
  assert.deepEqual(topic?.partitions, partitions.slice(1));
});

test('selects topics that are named without partitions, alone or as a resource', () => {
  assert.deepEqual(select(newDeleteTopicsRequest({ topicNames: ['events', 'orders'] })).topicNames, ['orders']);
  const states = ['events', 'orders'].map((name) => newDeleteTopicState({ name }));
  assert.deepEqual(select(newDeleteTopicsRequest({ topics: states })).topics, states.slice(1));
  const resources = [2, 4].map((resourceType) => ({ resourceType, resourceName: 'orders', configurationKeys: null }));
  assert.deepEqual(select(newDescribeConfigsRequest({ resources })).resources, resources.slice(0, 1));
});

test('keeps elements without topics if required', () => {
  const groups = [newOffsetFetchRequestGroup({ groupId: 'billing', topics: null })];
  assert.deepEqual(select(newOffsetFetchRequest({ groups })).groups, []);
  assert.deepEqual(select(newOffsetFetchRequest({ groups }), true).groups, groups);
});
