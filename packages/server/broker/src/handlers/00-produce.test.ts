import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import {
  ErrorCode,
  newPartitionProduceData,
  newProduceRequest,
  newTopicProduceData,
  type ProduceResponse,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import type { RequestContext } from '../dispatch/request-context.ts';
import { OffsetWaiters } from '../replica/offset-waiters.ts';
import { Purgatory } from '../replica/purgatory.ts';
import { type ProduceDependencies, produceHandler } from './00-produce.ts';

const inspector = { hasThreads: false };

test('responds REQUEST_TIMED_OUT and removes the waiter from the partition', async () => {
  const clock = new ManualClock(0);
  const replicated = new OffsetWaiters();
  const partition = {
    tryAppend: () => ({ errorCode: 0, baseOffset: 0, nextOffset: 1, logAppendTimeMs: -1, logStartOffset: 0 }),
    whenAcknowledged: (_acks: number, offset: number, waiter: (errorCode: ErrorCode) => void) =>
      replicated.add(offset, waiter),
  };

  const handler = produceHandler({
    inspector,
    metadata: { topic: () => ({ name: 't', partitions: [{}] }) },
    replicas: { get: () => partition },
    purgatory: new Purgatory(clock),
    quotas: { isEnabled: false },
  } as unknown as ProduceDependencies);

  const context = { apiVersion: 9, clientId: 'test', isAuthorized: () => true } as unknown as RequestContext;
  const records = buildBatch({ records: [{ key: null, value: Buffer.from('v'), timestamp: 1, headers: [] }] });
  const request = newProduceRequest({
    acks: -1,
    timeoutMs: 100,
    topicData: [newTopicProduceData({ name: 't', partitionData: [newPartitionProduceData({ index: 0, records })] })],
  });
  const response = handler.handle(context, request) as Promise<ProduceResponse>;
  assert.equal(replicated.size, 1);

  clock.advance(100);
  const { responses } = await response;
  assert.equal(responses[0]?.partitionResponses[0]?.errorCode, ErrorCode.REQUEST_TIMED_OUT);
  assert.equal(replicated.size, 0);
});

test('merges 20,000 topics that are each named twice, in linear time', () => {
  const count = 20_000;
  const metadata = { topic: () => undefined };
  const clock = new ManualClock(0);

  const handler = produceHandler({
    inspector,
    metadata,
    quotas: { isEnabled: false },
    clock,
  } as unknown as ProduceDependencies);
  const context = { apiVersion: 9, clientId: 'test', isAuthorized: () => true } as unknown as RequestContext;
  const partitionData = [newPartitionProduceData({ index: 0 })];
  const names = Array.from({ length: count }, (_, i) => `topic-${i}`);

  const topicData = [...names, ...names].map((name) => newTopicProduceData({ name, partitionData }));
  const startedAt = process.cpuUsage();
  const { responses } = handler.handle(context, newProduceRequest({ acks: 1, topicData })) as ProduceResponse;
  const { user, system } = process.cpuUsage(startedAt);
  assert.deepEqual(
    responses.map(({ name }) => name),
    names,
  );
  assert(responses.every(({ partitionResponses }) => partitionResponses.length === 2));
  assert(user + system < 1_500_000, `took ${(user + system) / 1000} ms`);
});

test('yields to the event loop between partitions, while later requests of the connection wait', async () => {
  const clock = new ManualClock(0);
  const appended: number[] = [];

  const partitionOf = (index: number) => ({
    tryAppend: () => {
      clock.advance(3);
      appended.push(index);
      return { errorCode: 0, baseOffset: 0, nextOffset: 1, logAppendTimeMs: -1, logStartOffset: 0 };
    },
    whenAcknowledged: (_acks: number, _offset: number, waiter: (errorCode: ErrorCode) => void) => waiter(0),
  });

  const handler = produceHandler({
    inspector,
    metadata: { topic: () => ({ name: 't', partitions: Array(9).fill({}) }) },
    replicas: { get: (_topic: string, index: number) => partitionOf(index) },
    purgatory: new Purgatory(clock),
    quotas: { isEnabled: false },
    clock,
  } as unknown as ProduceDependencies);

  const context = {
    apiVersion: 9,
    clientId: 'test',
    connection: {},
    isAuthorized: () => true,
  } as unknown as RequestContext;
  const records = buildBatch({ records: [{ key: null, value: Buffer.from('v'), timestamp: 1, headers: [] }] });

  const produce = (...indexes: number[]) => {
    const partitionData = indexes.map((index) => newPartitionProduceData({ index, records }));
    return handler.handle(
      context,
      newProduceRequest({ acks: 1, topicData: [newTopicProduceData({ name: 't', partitionData })] }),
    );
  };

  const responses = Promise.all([produce(0, 1, 2, 3, 4), produce(5)]);
  assert.deepEqual(appended, [0, 1]);
  for (let turn = 0; turn < 3; turn++) {
    await new Promise((resolve) => setImmediate(resolve));
    clock.runSoon();
  }

  await responses;
  assert.deepEqual(appended, [0, 1, 2, 3, 4, 5]);
});

test('returns UNKNOWN_TOPIC_ID for a delayed batch if its topic was deleted and recreated', async () => {
  const clock = new ManualClock(0);
  const first = 'AAAAAAAAAAAAAAAAAAAAAQ';
  let topicId = first;
  const appended: string[] = [];

  const handler = produceHandler({
    inspector,
    metadata: {
      topic: () => ({ name: 't', partitions: [{}, {}] }),
      topicById: () => ({ name: 't' }),
      endpoint: () => {},
    },
    replicas: {
      get: () => ({
        topicId,
        tryAppend: () => {
          clock.advance(5);
          appended.push(topicId);
          return { errorCode: 0, baseOffset: 0, nextOffset: 1, logAppendTimeMs: -1, logStartOffset: 0 };
        },
        whenAcknowledged: (_acks: number, _offset: number, waiter: (errorCode: ErrorCode) => void) => waiter(0),
      }),
    },
    purgatory: new Purgatory(clock),
    quotas: { isEnabled: false },
    clock,
  } as unknown as ProduceDependencies);

  const context = {
    apiVersion: 13,
    clientId: 'test',
    connection: {},
    isAuthorized: () => true,
  } as unknown as RequestContext;

  const records = buildBatch({ records: [{ key: null, value: Buffer.from('v'), timestamp: 1, headers: [] }] });
  const partitionData = [0, 1].map((index) => newPartitionProduceData({ index, records }));
  const topicData = [newTopicProduceData({ topicId: first, partitionData })];
  const response = handler.handle(context, newProduceRequest({ acks: 1, topicData })) as Promise<ProduceResponse>;
  topicId = 'AAAAAAAAAAAAAAAAAAAAAg';
  await new Promise((resolve) => setImmediate(resolve));
  clock.runSoon();

  const { responses } = await response;
  assert.deepEqual(
    responses[0]?.partitionResponses.map(({ errorCode }) => errorCode),
    [ErrorCode.NONE, ErrorCode.UNKNOWN_TOPIC_ID],
  );
  assert.deepEqual(appended, [first]);
});
