/** The effects of broker configurations on connections and on what coordinators store. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import {
  errorName,
  findCoordinatorApi,
  initializeShareGroupStateApi,
  metadataApi,
  newFindCoordinatorRequest,
  newInitializeShareGroupStateRequest,
  newInitializeShareGroupStateRequestPartitionData,
  newInitializeStateData,
  newMetadataRequest,
  newOffsetCommitRequest,
  newOffsetCommitRequestPartition,
  newOffsetCommitRequestTopic,
  newShareFetchRequest,
  offsetCommitApi,
  shareFetchApi,
} from '@skarab/protocol';
import { iterateBatches } from '@skarab/records';
import { needsLinux } from '../../../../../tests/harness/platforms.ts';
import { BrokerCluster } from '../../src/testing/index.ts';
import { bytesOf, logsOf } from '../replication/replica-view.ts';
import { connect } from '../replication/test-producer.ts';

test('an address can have as many connections as max.connections.per.ip.overrides allows', async (t) => {
  const properties = { 'max.connections.per.ip': '1', 'max.connections.per.ip.overrides': '127.0.0.1:2' };
  const cluster = await BrokerCluster.start({ brokers: 1, properties });
  t.after(() => cluster.close());
  const address = { host: '127.0.0.1', port: cluster.broker(1).port };
  for (let i = 0; i < 2; i++) {
    const connection = await connect(address);
    t.after(() => connection.close());
    await connection.send(metadataApi, newMetadataRequest({ topics: [] }));
  }
  await assert.rejects(connect(address));
});

test('as many connections wait for the event loop as socket.listen.backlog.size allows', async (t) => {
  const cluster = await BrokerCluster.start({ brokers: 1, properties: { 'socket.listen.backlog.size': '2' } });
  t.after(() => cluster.close());
  const program = `
    let connected = 0;
    for (let i = 0; i < 10; i++) require('net').connect(${cluster.broker(1).port}, '127.0.0.1', () => connected++);
    // Under load, the timer may expire before the events of the sockets are handled.
    setTimeout(() => setImmediate(() => { console.log(connected); process.exit(); }), 300);`;
  // The event loop of this process, which accepts connections, is blocked.
  const { stdout } = spawnSync(process.execPath, ['-e', program], { encoding: 'utf8' });
  // The kernel allows one more.
  assert.equal(stdout, '3\n');
});

/** Returns `send/receive` for each connected socket of this process, in bytes. Linux doubles the sizes that are set. */
function socketBuffers(): string[] {
  type GetOption = (descriptor: number, level: number, option: number, value: Int32Array, length: Int32Array) => number;
  const ffi = process.getBuiltinModule('node:ffi' as 'node:fs') as unknown as {
    dlopen(path: string, functions: object): { functions: { getsockopt: GetOption } };
  };
  const getsockopt = { arguments: ['i32', 'i32', 'i32', 'pointer', 'pointer'], return: 'i32' };
  const { functions } = ffi.dlopen('libc.so.6', { getsockopt });
  const [SOL_SOCKET, SO_SNDBUF, SO_RCVBUF, SO_ACCEPTCONN] = [1, 7, 8, 30];
  const get = (descriptor: number, option: number): number => {
    const value = Int32Array.of(-1);
    functions.getsockopt(descriptor, SOL_SOCKET, option, value, Int32Array.of(4));
    return value[0]!;
  };
  return readdirSync('/proc/self/fd')
    .map(Number)
    .filter((descriptor) => get(descriptor, SO_ACCEPTCONN) === 0)
    .map((descriptor) => `${get(descriptor, SO_SNDBUF) / 2}/${get(descriptor, SO_RCVBUF) / 2}`);
}

test('sockets of clients and followers have buffers of the configured sizes', needsLinux, async (t) => {
  const properties = {
    'socket.send.buffer.bytes': '31000',
    'socket.receive.buffer.bytes': '32000',
    'replica.socket.receive.buffer.bytes': '33000',
  };
  const cluster = await BrokerCluster.start({ brokers: 2, properties });
  t.after(() => cluster.close());
  await cluster.createTopic({ topic: 'orders', partitions: 1, replicationFactor: 2 });
  await cluster.until(() => socketBuffers().includes('31000/32000'));
  await cluster.until(() => socketBuffers().some((sizes) => sizes.endsWith('/33000')));
});

test('coordinators compress their records with the configured codecs', async (t) => {
  const cluster = await BrokerCluster.start({ brokers: 1, properties: { 'offsets.topic.compression.codec': '1' } });
  t.after(() => cluster.close());
  await cluster.createTopic({ topic: 'orders', partitions: 1 });

  const topicId = cluster.controller.image.topics.byName.get('orders')!.id;
  const connection = await connect({ host: '127.0.0.1', port: cluster.broker(1).port });
  t.after(() => connection.close());
  const partitions = [newOffsetCommitRequestPartition({ partitionIndex: 0, committedOffset: 5n })];
  const topics = [newOffsetCommitRequestTopic({ name: 'orders', topicId, partitions })];
  const find = newFindCoordinatorRequest({ coordinatorKeys: ['g'] });
  const commit = newOffsetCommitRequest({ groupId: 'g', topics });
  await connection.send(findCoordinatorApi, find);

  let errorCode: number | undefined;
  await cluster.until(() => cluster.controller.image.topics.byName.has('__consumer_offsets'));
  while (errorCode !== 0) {
    const response = await connection.send(offsetCommitApi, commit);
    errorCode = response.topics[0]?.partitions[0]?.errorCode;
  }

  const logs = [0, 1, 2].flatMap((partition) => [...logsOf(cluster, '__consumer_offsets', partition).values()]);
  const codecs = logs.flatMap((log) => [...iterateBatches(bytesOf(log))].map(({ compressionType }) => compressionType));
  assert.deepEqual(codecs, ['gzip']);
});

test('share sessions are limited, and the state of share groups is compressed', async (t) => {
  const cluster = await BrokerCluster.start({
    brokers: 1,
    properties: {
      'group.share.max.size': '1',
      'group.share.max.share.sessions': '1',
      'share.coordinator.state.topic.compression.codec': '2',
      'share.coordinator.state.topic.num.partitions': '1',
      'share.coordinator.state.topic.replication.factor': '1',
      'share.coordinator.state.topic.min.isr': '1',
    },
  });

  t.after(() => cluster.close());
  await cluster.createTopic({ topic: 'orders', partitions: 1 });
  const topicId = cluster.controller.image.topics.byName.get('orders')!.id;
  const open = () => connect({ host: '127.0.0.1', port: cluster.broker(1).port });
  const [anna, bert] = [await open(), await open()];
  t.after(() => [anna, bert].map((connection) => connection.close()));
  const key = `g:${topicId}:0`;
  await anna.send(findCoordinatorApi, newFindCoordinatorRequest({ keyType: 2, coordinatorKeys: [key] }));

  const partitions = [newInitializeShareGroupStateRequestPartitionData({ stateEpoch: 1, startOffset: 0n })];
  const topics = [newInitializeStateData({ topicId, partitions })];
  const initialize = newInitializeShareGroupStateRequest({ groupId: 'g', topics });
  let errorCode: number | undefined;
  while (errorCode !== 0) {
    const { results } = await anna.send(initializeShareGroupStateApi, initialize);
    errorCode = results[0]?.partitions[0]?.errorCode;
  }

  const [log] = logsOf(cluster, '__share_group_state', 0).values();
  assert.deepEqual(
    [...iterateBatches(bytesOf(log!))].map(({ compressionType }) => compressionType),
    ['snappy'],
  );

  const sessions = [];
  for (const [connection, memberId] of [
    [anna, 'anna'],
    [bert, 'bert'],
  ] as const) {
    const fetch = newShareFetchRequest({ groupId: 'g', memberId, maxWaitMs: 0, maxBytes: 1000 });
    sessions.push(errorName((await connection.send(shareFetchApi, fetch)).errorCode));
  }
  assert.deepEqual(sessions, ['NONE', 'SHARE_SESSION_LIMIT_REACHED']);
});
