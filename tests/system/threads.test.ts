/** What only a real process shows about the threads of a node: a lack of descriptors, and the end of a thread. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  ApiKey,
  ErrorCode,
  newPartitionProduceData,
  newProduceRequest,
  newTopicProduceData,
  type ProduceResponse,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { ClusterWatch } from '../harness/cluster/cluster-watch.ts';
import type { NodeProcess } from '../harness/cluster/node-process.ts';
import { ProcessCluster } from '../harness/cluster/process-cluster.ts';
import { kindsOfThreads } from '../harness/cluster/threads.ts';
import { until } from '../harness/eventually.ts';
import { needsLinux } from '../harness/platforms.ts';
import { connectTo, scratchDirectory, skarab, waitForTopics } from '../harness/raw-client/brokers.ts';
import type { RawClient } from '../harness/raw-client/raw-client.ts';
import { wrapped } from './durability/limits.ts';

const MAX_DESCRIPTORS = 200;
const TIMEOUT_MS = 120_000;
const onLinux = needsLinux;

/** `commands` run in the shell before the node. */
async function startNode(t: TestContext, commands: string): Promise<NodeProcess> {
  const distribution = wrapped(skarab, await scratchDirectory(t), commands);
  const nodes = [{ id: 1, roles: 'broker,controller', distribution }] as const;
  const cluster = await ProcessCluster.start({ nodes, hasThreads: true });
  t.after(() => cluster.end());
  return cluster.node(1);
}

/** Appends a batch that is large enough for an inspector thread. */
async function produce(client: RawClient, size = 20_000): Promise<void> {
  const record = { key: null, value: randomBytes(size), timestamp: Date.now() };
  const partitionData = [newPartitionProduceData({ records: buildBatch({ compression: 'gzip', records: [record] }) })];
  const request = newProduceRequest({ acks: 1, topicData: [newTopicProduceData({ name: 't', partitionData })] });
  const { responses } = await client.call<ProduceResponse>(ApiKey.PRODUCE, 9, request, TIMEOUT_MS);
  assert.equal(responses[0]!.partitionResponses[0]!.errorCode, ErrorCode.NONE);
}

test('serves its clients and stops cleanly although connections have used up its descriptors', onLinux, async (t) => {
  const node = await startNode(t, `ulimit -n ${MAX_DESCRIPTORS}`);
  await new ClusterWatch('t', new Map([[1, node.port!]])).createTopic(1, 1, {});
  const client = await connectTo(t, node.port!);
  await waitForTopics(client, { t: 1 });
  await produce(client, 1);

  const descriptors = (): number => readdirSync(`/proc/${node.pid}/fd`).length;
  const sockets: Socket[] = [];
  const open = (port: number): void => void sockets.push(connect(port, '127.0.0.1').on('error', () => {}));
  t.after(() => {
    for (const socket of sockets) socket.destroy();
  });

  // One after the other, because a burst would overflow the listener's backlog.
  for (let count = descriptors(); count < MAX_DESCRIPTORS; count = descriptors()) {
    open(node.controllerPort!);
    // The node may close another descriptor meanwhile, so a timeout only leads to the next connection.
    await until(() => descriptors() !== count, { timeoutMs: 200 }).catch(() => {});
  }

  // With one descriptor, a connection can be accepted but not moved. With a few more, a thread begins to start.
  for (let free = 0; free < 16; free++) {
    open(node.port!);
    await produce(client);
    sockets.shift()!.destroy();
    await produce(client, 1);
  }

  for (const socket of sockets) socket.destroy();
  await until(() => descriptors() <= MAX_DESCRIPTORS / 2);
  await produce(await connectTo(t, node.port!));
  assert.deepEqual(kindsOfThreads([node]), ['inspector', 'network']);
  await node.stop();
  assert.match(readFileSync(node.logFile, 'utf8'), /process ended: exit code 0]\n$/);
});

test('stops with a message and an exit code when a thread ends', onLinux, async (t) => {
  const preload = join(await scratchDirectory(t), 'preload.cjs');
  const ending = `if (threadName === 'network-0') parentPort.once('message', () => setImmediate(() => process.exit(9)));`;
  writeFileSync(preload, `const { threadName, parentPort } = require('node:worker_threads');\n${ending}`);
  const node = await startNode(t, `export NODE_OPTIONS='--require ${preload}'`);
  await connectTo(t, node.port!);
  await until(() => readFileSync(node.logFile, 'utf8').includes('process ended'));
  const log = readFileSync(node.logFile, 'utf8');
  assert.match(log, /The thread network-0 has ended, so the node stops.*exit code 9/);
  assert.match(log, /process ended: exit code 1]\n$/);
});
