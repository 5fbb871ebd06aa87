/**
 * A node with several cores moves TLS and the validation of compressed batches to threads, and clients notice nothing.
 */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { connect } from 'node:tls';
import { CertificateAuthority } from '@skarab/network/testing';
import {
  ApiKey,
  ErrorCode,
  newCreatableTopic,
  newCreateTopicsRequest,
  newPartitionProduceData,
  newProduceRequest,
  newTopicProduceData,
  type ProduceResponse,
} from '@skarab/protocol';
import { buildBatch, type CompressionType } from '@skarab/records';
import { renderPrometheus } from '@skarab/telemetry';
import { type InMemoryNode, startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';
import { freePort } from '../../../../tests/harness/ports.ts';
import { connectTo, waitForTopics } from '../../../../tests/harness/raw-client/brokers.ts';
import type { RawClient } from '../../../../tests/harness/raw-client/raw-client.ts';

const ca = new CertificateAuthority('test CA');

async function start(t: TestContext, cores: number, properties: Record<string, string> = {}) {
  const { cert, key } = ca.issue('broker');
  const [port, controllerPort, securePort] = [await freePort(), await freePort(), await freePort()];
  const listeners = `PLAINTEXT://127.0.0.1:${port},SSL://127.0.0.1:${securePort},CONTROLLER://127.0.0.1:${controllerPort}`;

  const own = {
    'log.dirs': '/data',
    listeners,
    'advertised.listeners': listeners,
    'controller.quorum.bootstrap.servers': `127.0.0.1:${controllerPort}`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': key,
    'ssl.keystore.certificate.chain': cert,
  };
  const node = await startInMemoryNode('/data', { ...own, ...properties }, { cores });
  t.after(() => node.stop());

  const client = await connectTo(t, port);
  const topics = [newCreatableTopic({ name: 't', numPartitions: 1, replicationFactor: 1 })];
  await client.call(ApiKey.CREATE_TOPICS, 7, newCreateTopicsRequest({ topics, timeoutMs: 60_000 }));
  await waitForTopics(client, { t: 1 });

  const connectSecurely = async (): Promise<void> => {
    const socket = connect({ port: securePort, host: '127.0.0.1', rejectUnauthorized: false });
    t.after(() => socket.destroy());
    await once(socket, 'secureConnect');
    socket.on('error', () => {});
  };
  return { node, client, connectSecurely };
}

function threadsOf({ metrics }: InMemoryNode): string[] {
  const text = [...renderPrometheus(metrics, () => 0)].join('');
  return [...text.matchAll(/^skarab_thread_busy_seconds_total\{thread="(.*)"\}/gm)].map(([, name]) => name!);
}

function batchOf(compression: CompressionType, valueBytes: number): Uint8Array {
  return buildBatch({ compression, records: [{ key: null, value: randomBytes(valueBytes), timestamp: Date.now() }] });
}

/** Returns the offset of the batch, or its negated error code. */
async function produce(client: RawClient, records: Uint8Array): Promise<number> {
  const topicData = [newTopicProduceData({ name: 't', partitionData: [newPartitionProduceData({ records })] })];
  const request = newProduceRequest({ acks: -1, timeoutMs: 600_000, topicData });
  const { responses } = await client.call<ProduceResponse>(ApiKey.PRODUCE, 9, request, 600_000);
  const { errorCode, baseOffset } = responses[0]!.partitionResponses[0]!;
  return errorCode === ErrorCode.NONE ? Number(baseOffset) : -errorCode;
}

test('runs at most num.network.threads for TLS and num.io.threads for compressed batches', async (t) => {
  const properties = { 'listener.name.ssl.num.network.threads': '2', 'num.io.threads': '1' };
  const { node, client, connectSecurely } = await start(t, 8, properties);
  assert.deepEqual(threadsOf(node), []);
  await Promise.all([1, 2, 3, 4].map(connectSecurely));
  await Promise.all(Array.from({ length: 8 }, () => produce(client, batchOf('lz4', 200_000))));
  assert.deepEqual(threadsOf(node), ['network-0', 'network-1', 'inspector-0']);
});

test('has no threads with fewer than four cores, whatever is configured', async (t) => {
  const { node, client, connectSecurely } = await start(t, 3, { 'num.network.threads': '3', 'num.io.threads': '8' });
  await connectSecurely();
  await produce(client, batchOf('lz4', 200_000));
  assert.deepEqual(threadsOf(node), []);
});

test('appends the batches of a connection in their order, wherever they are validated', async (t) => {
  const { client } = await start(t, 4);
  const damaged = batchOf('zstd', 50_000);
  damaged[100]! ^= 1;
  const batches = [batchOf('gzip', 900_000), batchOf('none', 10), damaged, batchOf('lz4', 9000), batchOf('lz4', 10)];
  for (const first of [0, 4]) {
    const results = await Promise.all(batches.map((batch) => produce(client, batch)));
    assert.deepEqual(results, [first, first + 1, -ErrorCode.CORRUPT_MESSAGE, first + 2, first + 3]);
  }
});
