/**
 * Misbehaving clients: garbage, partial frames, slow senders and readers, many idle connections, frames above the
 * limit.
 *
 * The broker closes such a connection with one log line, or waits if the bytes can still become a request. Other
 * clients are served at the same time, and memory does not grow.
 */
// Needs bash, because it runs the scripts in bin/.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { after, before, test } from 'node:test';
import { seededRandom } from '@skarab/base';
import {
  ApiKey,
  type FetchResponse,
  type MetadataResponse,
  newMetadataRequest,
  newMetadataRequestTopic,
  type ProduceResponse,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { quietPeriod, simulateDelay } from '../../../../tests/harness/delays.ts';
import { until } from '../../../../tests/harness/eventually.ts';
import { type BrokerProcess, startBrokerProcess } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { needsLinux } from '../../../../tests/harness/platforms.ts';
import { skarab, waitForTopics } from '../../../../tests/harness/raw-client/brokers.ts';
import { RawClient } from '../../../../tests/harness/raw-client/raw-client.ts';
import { SEED } from '../../../../tests/harness/seeds.ts';
import { assertFasterThan } from '../../../../tests/harness/time-limits.ts';
import { fetch, produce } from './scripts/messages.ts';

const MAX_REQUEST_BYTES = 200_000;
const MEGABYTE = 1 << 20;

let broker: BrokerProcess;

before(async () => {
  broker = await startBrokerProcess(skarab, {
    properties: { 'socket.request.max.bytes': String(MAX_REQUEST_BYTES), 'num.partitions': '1' },
  });
});

after(() => broker.kill());

function residentBytes(): number {
  const line = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${broker.pid}/status`, 'utf8'));
  return Number(line?.[1]) * 1024;
}

/** Checks that the log has one line about the connection from a local port. Lines reach the file with a delay. */
async function expectOneLogLine(localPort: number): Promise<void> {
  const lines = await until(() => {
    const log = readFileSync(broker.logFile, 'utf8').split('\n');
    const found = log.filter((line) => line.includes(`127.0.0.1:${localPort}-`));
    return found.length > 0 && found;
  }, 'a log line');
  assert.equal(lines.length, 1, lines.join('\n'));
}

async function expectServed(): Promise<void> {
  const client = await RawClient.connect(broker.port);
  const { brokers } = await client.call<MetadataResponse>(
    ApiKey.METADATA,
    12,
    newMetadataRequest({ topics: [] }),
    5_000,
  );
  assert.equal(brokers.length, 1);
  client.close();
}

interface Plain {
  readonly socket: Socket;
  readonly localPort: number;
  readonly ended: Promise<void>;
}

/** Opens a TCP connection that does not speak Kafka's protocol. */
function plainConnection(): Promise<Plain> {
  return new Promise((resolve, reject) => {
    const socket = connect({ port: broker.port, host: '127.0.0.1', noDelay: true });
    socket.on('error', reject);
    socket.resume();
    const ended = new Promise<void>((end) => socket.on('close', () => end()));
    socket.on('connect', () => resolve({ socket, localPort: socket.localPort ?? 0, ended }));
  });
}

async function endsWithin(plain: Plain, timeoutMs: number): Promise<boolean> {
  const timer = new AbortController();
  const late = simulateDelay(timeoutMs, timer.signal).then(
    () => false,
    () => false,
  );
  const ended = await Promise.race([plain.ended.then(() => true), late]);
  timer.abort();
  return ended;
}

function frame(length: number, body: Uint8Array): Buffer {
  const head = Buffer.alloc(4);
  head.writeInt32BE(length, 0);
  return Buffer.concat([head, body]);
}

test('closes a connection that sends garbage, with one log line', needsLinux, async (t) => {
  t.diagnostic(`SEED=${SEED}`);
  const random = seededRandom(SEED);
  const before = residentBytes();

  for (let round = 0; round < 20; round++) {
    const garbage = await Promise.all(
      Array.from({ length: 10 }, async () => {
        const plain = await plainConnection();
        // A valid frame length, then bytes that are not a request.
        const body = Buffer.from(random.bytes(20 + random.int(400)));
        body.writeInt16BE(200 + random.int(1000), 0);
        plain.socket.write(frame(body.length, body));
        return plain;
      }),
    );

    for (const plain of garbage) assert(await endsWithin(plain, 5_000), 'not closed');
    if (round > 0) continue;
    await expectServed();
    for (const { localPort } of garbage) await expectOneLogLine(localPort);
  }

  const grown = (residentBytes() - before) / MEGABYTE;
  assert(grown < 40, `200 connections with garbage leaked ${grown.toFixed(1)} MB`);
});

test('closes a connection that sends an invalid frame length', async () => {
  for (const length of [-1, -2147483648, MAX_REQUEST_BYTES + 1, 2147483647, 0x47455420]) {
    const plain = await plainConnection();
    plain.socket.write(frame(length, Buffer.alloc(16)));
    assert(await endsWithin(plain, 3_000), `still open after a frame length of ${length}`);
    await expectOneLogLine(plain.localPort);
  }
  const empty = await plainConnection();
  empty.socket.write(frame(0, Buffer.alloc(0)));
  assert(await endsWithin(empty, 3_000), 'still open after an empty frame');
  await expectServed();
});

test('serves a request of socket.request.max.bytes, and closes the connection on one byte more', async () => {
  const client = await RawClient.connect(broker.port);
  const room =
    MAX_REQUEST_BYTES - client.encode(ApiKey.PRODUCE, 12, produce({ topic: 'limit', records: null })).bytes.length;
  const records = (size: number): Uint8Array => {
    const batch = (length: number): Uint8Array =>
      buildBatch({ records: [{ timestamp: 1, key: null, value: Buffer.alloc(length) }] });
    return batch(size - batch(size).byteLength + size);
  };
  // The encoded request begins with its length, in four bytes. The length of the records takes two bytes more than that
  // of null.
  const fits = client.encode(ApiKey.PRODUCE, 12, produce({ topic: 'limit', records: records(room + 2) })).bytes;
  assert.equal(fits.readInt32BE(0), MAX_REQUEST_BYTES);
  client.write(fits);
  await client.responseTo(fits.readInt32BE(8), 'the longest request');
  const tooLong = client.encode(ApiKey.PRODUCE, 12, produce({ topic: 'limit', records: records(room + 3) })).bytes;
  client.write(tooLong);
  assert(await client.closesWithin(3_000));
});

test('waits for the rest of a partial frame', async () => {
  const client = await RawClient.connect(broker.port);
  const { bytes } = client.encode(ApiKey.METADATA, 12, newMetadataRequest({ topics: [] }));
  client.close();
  for (let length = 1; length < bytes.length; length += 7) {
    const plain = await plainConnection();
    plain.socket.write(bytes.subarray(0, length));
    assert(!(await endsWithin(plain, 20)), 'closed after a partial frame');
    plain.socket.destroy();
  }
  await expectServed();
});

test('serves a client that sends one byte at a time', async () => {
  const client = await RawClient.connect(broker.port);
  const { bytes, correlationId } = client.encode(ApiKey.METADATA, 12, newMetadataRequest({ topics: [] }));
  const response = client.responseTo(correlationId, 'slow Metadata', 20_000);
  for (const byte of bytes) {
    client.write(Uint8Array.of(byte));
    await simulateDelay(2);
  }
  assert((await response).length > 10);
  client.close();
});

test('responds to pipelined requests in order', async () => {
  const client = await RawClient.connect(broker.port);
  const requests = Array.from({ length: 200 }, () =>
    client.encode(ApiKey.METADATA, 12, newMetadataRequest({ topics: [] })),
  );
  const order: number[] = [];
  const responses = requests.map(({ correlationId }) =>
    client.responseTo(correlationId, 'pipelined Metadata').then(() => order.push(correlationId)),
  );
  client.write(Buffer.concat(requests.map(({ bytes }) => bytes)));
  await Promise.all(responses);
  assert.deepEqual(
    order,
    requests.map(({ correlationId }) => correlationId),
  );
  assert.deepEqual(client.protocolErrors, []);
  client.close();
});

test('uses little memory for 1,000 idle connections, and releases it when they close', needsLinux, async (t) => {
  const crowd = async (): Promise<number> => {
    const clients: RawClient[] = [];
    // Opens at most socket.listen.backlog.size connections at a time, because the kernel delays further ones by
    // seconds.
    while (clients.length < 1000) {
      const some = Array.from({ length: 40 }, () => RawClient.connect(broker.port));
      clients.push(...(await Promise.all(some)));
      await clients.at(-1)?.call(ApiKey.METADATA, 12, newMetadataRequest({ topics: [] }));
    }
    await Promise.all(clients.map((client) => client.call(ApiKey.METADATA, 12, newMetadataRequest({ topics: [] }))));
    await expectServed();
    const resident = residentBytes();
    for (const client of clients) client.close();
    await Promise.all(clients.map(({ closed }) => closed));
    return resident;
  };

  const before = residentBytes();
  const after: number[] = [];
  for (let i = 0; i < 6; i++) after.push(await crowd());
  const [cost, growth] = [(after[0]! - before) / MEGABYTE, (after[5]! - after[2]!) / MEGABYTE];
  t.diagnostic(
    `1000 connections: ${cost.toFixed(1)} MB; growth from the third to the sixth thousand: ${growth.toFixed(1)} MB`,
  );
  assert(cost < 60, `1000 connections use ${cost.toFixed(1)} MB`);
  assert(growth < 30, `3000 connections leaked ${growth.toFixed(1)} MB`);
});

test('buffers no responses for clients that do not read', needsLinux, async (t) => {
  const client = await RawClient.connect(broker.port);
  const create = newMetadataRequest({ topics: [newMetadataRequestTopic({ name: 'lazy' })] });
  await client.call(ApiKey.METADATA, 12, create);
  await waitForTopics(client, { lazy: 1 });

  const value = Buffer.alloc(100_000, 1);
  for (let i = 0; i < 80; i++) {
    const records = buildBatch({ records: [{ timestamp: Date.now(), key: null, value }] });
    const { responses } = await client.call<ProduceResponse>(ApiKey.PRODUCE, 12, produce({ topic: 'lazy', records }));
    assert.equal(responses[0]?.partitionResponses[0]?.errorCode, 0);
  }

  const before = residentBytes();
  const request = fetch({ topic: 'lazy', maxBytes: 8 * MEGABYTE, partition: { partitionMaxBytes: 8 * MEGABYTE } });
  const lazy = await Promise.all(
    Array.from({ length: 20 }, async () => {
      const reader = await RawClient.connect(broker.port);
      reader.pause();
      for (let i = 0; i < 20; i++) reader.send(ApiKey.FETCH, 12, request);
      return reader;
    }),
  );
  await quietPeriod(1_000);

  const grown = (residentBytes() - before) / MEGABYTE;
  t.diagnostic(`20 readers with 400 responses of 8 MB in flight: ${grown.toFixed(1)} MB`);
  const started = performance.now();
  const { responses } = await client.call<FetchResponse>(ApiKey.FETCH, 12, fetch({ topic: 'lazy', maxBytes: 1 }));
  assert.equal(responses[0]?.partitions[0]?.errorCode, 0);

  assertFasterThan(2_000, performance.now() - started, 'the request of another client');
  for (const reader of lazy) reader.close();
  client.close();
  assert(grown < 80, `clients that do not read use ${grown.toFixed(1)} MB`);
});

test('still serves requests, and has logged no faults', async () => {
  await expectServed();
  const log = readFileSync(broker.logFile, 'utf8');
  assert.doesNotMatch(log, /TypeError|RangeError|AssertionError|UnhandledPromiseRejection|handler failed/);
});
