import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { ClientConnection, type ClientConnectionOptions, tcpDialer } from '@skarab/connections';
import { type FrameHandler, Listener, type ResponseChunks } from '@skarab/network';
import {
  ApiKey,
  decodeRequestFrame,
  ErrorCode,
  encodeApiVersionsResponse,
  encodeListGroupsResponse,
  encodeResponseFrame,
  type FrameMemory,
  type ListGroupsResponse,
  listGroupsApi,
  newApiVersionsResponse,
  newListedGroup,
  newListGroupsRequest,
  newListGroupsResponse,
  newSaslAuthenticateResponse,
  newSaslHandshakeResponse,
  withVersions,
} from '@skarab/protocol';
import type { SaslClientExchange } from '@skarab/security';
import { until } from '../../../../tests/harness/eventually.ts';
import { FakeCluster } from './fake-cluster.ts';

type Respond = (response: ResponseChunks | null) => void;

/** Serves ApiVersions and, up to version 3, ListGroups. */
class FakeNode implements FrameHandler {
  readonly versions: number[] = [];
  readonly held: (() => void)[] = [];
  holds = false;
  apiVersionsMax = 4;
  correlationOffset = 0;
  groupIds: readonly string[] = [];

  overlaps(): boolean {
    return true;
  }

  handle(_connection: unknown, frame: Buffer, respond: Respond): void {
    const { apiKey, apiVersion, header } = decodeRequestFrame(frame);
    const { correlationId } = header;
    if (apiKey === ApiKey.API_VERSIONS) {
      const isKnown = apiVersion <= this.apiVersionsMax;
      const message = newApiVersionsResponse({
        errorCode: isKnown ? ErrorCode.NONE : ErrorCode.UNSUPPORTED_VERSION,
        apiKeys: [
          { apiKey: ApiKey.API_VERSIONS, minVersion: 0, maxVersion: this.apiVersionsMax },
          ...(isKnown ? [{ apiKey: ApiKey.LIST_GROUPS, minVersion: 0, maxVersion: 3 }] : []),
        ],
      });
      const version = isKnown ? apiVersion : 0;
      respond(encodeResponseFrame(correlationId, apiKey, version, encodeApiVersionsResponse, message) as Uint8Array[]);
      return;
    }

    this.versions.push(apiVersion);
    const message = newListGroupsResponse({
      throttleTimeMs: this.versions.length,
      groups: this.groupIds.map((groupId) => newListedGroup({ groupId })),
    });
    const id = correlationId + this.correlationOffset;
    const send = (): void =>
      respond(encodeResponseFrame(id, apiKey, apiVersion, encodeListGroupsResponse, message) as Uint8Array[]);
    if (this.holds) this.held.push(send);
    else send();
  }

  onClosed(): void {}
}

async function serve(t: TestContext, handler: FrameHandler): Promise<Listener> {
  const listener = new Listener({
    name: 'PLAINTEXT',
    host: '127.0.0.1',
    port: 0,
    maxRequestBytes: 1 << 20,
    maxIdleMs: 60_000,
    backlog: 50,
    handler,
    clock: systemClock,
    logger: silentLogger,
  });
  await listener.bind();
  listener.open();
  t.after(() => listener.stop(0));
  return listener;
}

function options(changes: Partial<ClientConnectionOptions> = {}): ClientConnectionOptions {
  return {
    dialer: tcpDialer,
    clientId: 'test',
    maxInFlight: 3,
    maxResponseBytes: 1 << 20,
    setupTimeoutMs: 5000,
    requestTimeoutMs: 5000,
    clock: systemClock,
    ...changes,
  };
}

async function open(t: TestContext, listener: Listener, changes?: Partial<ClientConnectionOptions>) {
  const connection = await ClientConnection.open({ host: '127.0.0.1', port: listener.port }, options(changes));
  t.after(() => connection.close());
  return connection;
}

test('sends requests in the highest common version and matches responses to their callers', async (t) => {
  const node = new FakeNode();
  const connection = await open(t, await serve(t, node));
  const responses = await Promise.all(
    [1, 2, 3].map(() => connection.send(listGroupsApi, newListGroupsRequest(), 5000)),
  );
  assert.deepEqual(
    responses.map(({ throttleTimeMs }) => throttleTimeMs),
    [1, 2, 3],
  );
  assert.deepEqual(node.versions, [3, 3, 3]);
  await connection.send(withVersions(listGroupsApi, { max: 1 }), newListGroupsRequest(), 5000);
  assert.equal(node.versions.at(-1), 1);
  const unknown = { ...listGroupsApi, key: ApiKey.VOTE };
  await assert.rejects(connection.send(unknown, newListGroupsRequest(), 5000), { code: 'UNSUPPORTED_VERSION' });
  assert.equal(connection.isClosed, false);
});

test('repeats ApiVersions in the version of a node that does not support ours', async (t) => {
  const node = new FakeNode();
  node.apiVersionsMax = 2;
  const connection = await open(t, await serve(t, node));
  assert.equal(connection.versionOf(listGroupsApi), 3);
});

/** Hands out one buffer for all responses, and counts those that were not released. */
class OneBuffer implements FrameMemory {
  readonly #memory = Buffer.alloc(1 << 20);
  held = 0;

  acquire(length: number): Buffer {
    this.held++;
    return this.#memory.subarray(0, length);
  }

  release(frame: Buffer): void {
    assert.equal(frame.buffer, this.#memory.buffer);
    this.held--;
    this.#memory.fill(0xff);
  }
}

test('exchange lends the response and then releases its buffer', async (t) => {
  const node = new FakeNode();
  const frameMemory = new OneBuffer();
  const connection = await open(t, await serve(t, node), { frameMemory });
  const { held } = frameMemory;
  const ask = <Result>(use: (response: ListGroupsResponse) => Result): Promise<Result> =>
    connection.exchange(listGroupsApi, newListGroupsRequest(), 5000, use);

  // Small responses are copied out of the shared receive buffer; most of a large one is received in place.
  for (const size of [1, 20, 20_000, 3000, 30_000]) {
    node.groupIds = Array.from({ length: size }, (_, index) => `group-${index}-of-${size}`);
    const seen = await ask(({ groups }) => groups.map(({ groupId }) => groupId));
    assert.deepEqual(seen, node.groupIds);
    assert.equal(frameMemory.held, held);
  }

  const failure = new Error('cannot use that');
  const failed = ask(() => {
    throw failure;
  });
  await assert.rejects(failed, failure);
  assert.equal(frameMemory.held, held);
  assert.equal(await ask(({ groups }) => groups.length), 30_000);

  node.groupIds = [];
  await connection.send(listGroupsApi, newListGroupsRequest(), 5000);
  assert.equal(frameMemory.held, held + 1, 'send leaves the buffer to the caller');
});

test('rejects a request when the maximum is in flight', async (t) => {
  const node = new FakeNode();
  node.holds = true;
  const connection = await open(t, await serve(t, node));
  const sent = [1, 2, 3].map(() => connection.send(listGroupsApi, newListGroupsRequest(), 5000));
  await assert.rejects(connection.send(listGroupsApi, newListGroupsRequest(), 5000), { code: 'TOO_MANY_REQUESTS' });
  await until(() => node.held.length >= 3);
  for (const respond of node.held) respond();
  await Promise.all(sent);
  assert.equal(connection.inFlight, 0);
});

test('a request that times out closes the connection and fails all others', async (t) => {
  const node = new FakeNode();
  node.holds = true;
  const connection = await open(t, await serve(t, node));
  const patient = connection.send(listGroupsApi, newListGroupsRequest(), 60_000);
  const hasty = connection.send(listGroupsApi, newListGroupsRequest(), 20);
  await assert.rejects(hasty, { code: 'TIMEOUT', retriable: true });
  await assert.rejects(patient, { code: 'TIMEOUT' });
  assert.equal(connection.isClosed, true);
  await assert.rejects(connection.send(listGroupsApi, newListGroupsRequest(), 20), { code: 'TIMEOUT' });
});

test('a response with an unexpected correlation ID closes the connection', async (t) => {
  const node = new FakeNode();
  node.correlationOffset = 1;
  const connection = await open(t, await serve(t, node));
  await assert.rejects(connection.send(listGroupsApi, newListGroupsRequest(), 5000), { code: 'BAD_RESPONSE' });
});

test('requests in flight fail when the node closes the connection', async (t) => {
  const node = new FakeNode();
  node.holds = true;
  const listener = await serve(t, node);
  const connection = await open(t, listener);
  const sent = connection.send(listGroupsApi, newListGroupsRequest(), 60_000);
  listener.closeAll();
  await assert.rejects(sent, { code: 'DISCONNECTED', retriable: true });
});

test('tells apart a closed port, a silent server, another protocol and an unknown name', async () => {
  const server = createServer((socket) => socket.on('error', () => {}).resume());
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as { port: number };
  const silent = ClientConnection.open({ host: '127.0.0.1', port }, options({ requestTimeoutMs: 30 }));
  await assert.rejects(silent, { code: 'TIMEOUT' });
  server.on('connection', (socket) => {
    socket.write('HTTP/1.1 400 Bad Request\r\n\r\n');
  });
  const other = ClientConnection.open({ host: '127.0.0.1', port }, options());
  await assert.rejects(other, { code: 'BAD_RESPONSE' });
  server.close();
  await once(server, 'close');
  for (const host of ['127.0.0.1', 'localhost'])
    await assert.rejects(ClientConnection.open({ host, port }, options()), { code: 'REFUSED' });
  const unknown = ClientConnection.open({ host: 'unknown.invalid', port }, options());
  await assert.rejects(unknown, { code: 'CONNECT' });
});

test('gives up when the connection is not open after the setup timeout', async () => {
  const never = { dial: () => ({ write: () => {}, close: () => {} }) };
  const opening = ClientConnection.open({ host: 'x', port: 1 }, options({ dialer: never, setupTimeoutMs: 5 }));
  const keepAlive = setTimeout(() => {}, 1000);
  await assert.rejects(opening, { code: 'CONNECT' });
  clearTimeout(keepAlive);
});

test('closes the connection when the session cannot be renewed before a request without a response', async () => {
  const clock = new ManualClock(0);
  let errorCode: ErrorCode = ErrorCode.NONE;
  const dialer = new FakeCluster((apiKey) =>
    apiKey === ApiKey.SASL_HANDSHAKE
      ? newSaslHandshakeResponse()
      : newSaslAuthenticateResponse({ errorCode, sessionLifetimeMs: 1000n }),
  );
  const begin = (): SaslClientExchange => {
    const tokens = [Buffer.from('token')];
    return { respond: async () => tokens.pop() };
  };
  const sasl = { mechanism: 'X', begin };
  const connection = await ClientConnection.open({ host: 'a', port: 1 }, options({ dialer, clock, sasl }));
  errorCode = ErrorCode.SASL_AUTHENTICATION_FAILED;
  clock.advance(1000);
  await assert.rejects(connection.post(listGroupsApi, newListGroupsRequest()), { code: 'AUTHENTICATION' });
  assert.equal(connection.isClosed, true);
});

test('a request that cannot be encoded fails alone', async (t) => {
  const connection = await open(t, await serve(t, new FakeNode()));
  const broken = { ...listGroupsApi, encodeRequest: () => assert.fail('too long') };
  await assert.rejects(connection.send(broken, newListGroupsRequest()), /too long/);
  await connection.send(listGroupsApi, newListGroupsRequest());
  assert.equal(connection.inFlight, 0);
});
