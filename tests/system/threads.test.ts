/**
 * What only a real process shows about the threads of a node: a lack of descriptors, the end of a thread, and which
 * thread has a follower's connection.
 */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  ApiKey,
  ErrorCode,
  newCreatableReplicaAssignment,
  newCreatableTopic,
  newCreateTopicsRequest,
  newPartitionProduceData,
  newProduceRequest,
  newTopicProduceData,
  type ProduceResponse,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { ClusterWatch } from '../harness/cluster/cluster-watch.ts';
import type { NodeProcess } from '../harness/cluster/node-process.ts';
import { ProcessCluster } from '../harness/cluster/process-cluster.ts';
import { replicaDigest } from '../harness/cluster/replicas.ts';
import { ca, kindsOfThreads } from '../harness/cluster/threads.ts';
import { until } from '../harness/eventually.ts';
import { needsLinux } from '../harness/platforms.ts';
import { freePorts } from '../harness/ports.ts';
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

/** Starts the leader 1 and the follower 2, which connect with SASL and client certificates. Clients use plain TCP. */
async function startPair(t: TestContext, scratch: string, commands: string) {
  const [controllerPort, ...ports] = await freePorts(5);
  const distribution = wrapped(skarab, scratch, commands);
  const nodeOf = (id: number, roles: 'broker' | 'broker,controller', more = '') => {
    const listeners = `PLAINTEXT://127.0.0.1:${ports[id - 1]},PEER://127.0.0.1:${ports[id + 1]}${more}`;
    const own = { 'inter.broker.listener.name': 'PEER', 'ssl.keystore.location': join(scratch, `${id}.pem`) };
    return { id, roles, distribution, properties: { ...own, listeners, 'advertised.listeners': listeners } };
  };
  const cluster = await ProcessCluster.start({
    nodes: [nodeOf(1, 'broker,controller', `,CONTROLLER://127.0.0.1:${controllerPort}`), nodeOf(2, 'broker')],
    properties: {
      'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PEER:SASL_SSL',
      'listener.name.peer.ssl.client.auth': 'required',
      'listener.name.peer.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required username="n" password="p" user_n="p";',
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'ssl.keystore.type': 'PEM',
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': ca.cert.replaceAll('\n', ' '),
    },
  });
  t.after(() => cluster.end());
  return { leader: cluster.node(1), follower: cluster.node(2), client: await connectTo(t, ports[0]!) };
}

test('a follower replicates in a network thread with SASL, once its certificate is renewed', onLinux, async (t) => {
  const scratch = await scratchDirectory(t);
  const issue = (id: number, validMs?: number): void => {
    const { key, cert } = ca.issue('node', ['127.0.0.1'], validMs);
    writeFileSync(join(scratch, `${id}.pem`), key + cert);
  };
  issue(1);
  issue(2, -60_000);
  // The main thread cannot open TLS connections, so replication works only if a network thread opens them.
  const preload = join(scratch, 'preload.cjs');
  writeFileSync(preload, `if (require('node:worker_threads').isMainThread) require('node:tls').connect = undefined;`);
  const commands = `export SKARAB_CORES=8 NODE_OPTIONS='--require ${preload}'`;
  const { leader, follower, client } = await startPair(t, scratch, commands);

  const assignments = [newCreatableReplicaAssignment({ partitionIndex: 0, brokerIds: [1, 2] })];
  const topics = [newCreatableTopic({ name: 't', numPartitions: -1, replicationFactor: -1, assignments })];
  await client.call(ApiKey.CREATE_TOPICS, 7, newCreateTopicsRequest({ topics }));
  await waitForTopics(client, { t: 1 });
  for (const size of [1, 900_000, 3000, 900_000, 900_000]) await produce(client, size);
  await until(() => readFileSync(leader.logFile, 'utf8').includes('the client certificate is not trusted'));
  assert.match(replicaDigest(follower.dataDir, 't', 0) ?? '0 bytes', /^0 bytes/);

  issue(2);
  await until(() => replicaDigest(follower.dataDir, 't', 0) === replicaDigest(leader.dataDir, 't', 0));
  await follower.stop();
  assert.match(readFileSync(follower.logFile, 'utf8'), /process ended: exit code 0]\n$/);
});
