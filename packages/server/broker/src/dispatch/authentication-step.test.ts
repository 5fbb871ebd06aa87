import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { type Clock, silentLogger, systemClock } from '@skarab/base';
import { ClientConnection, type ClientConnectionOptions, tcpDialer } from '@skarab/connections';
import { type FrameHandler, Listener, type PeerConnection, type ResponseChunks } from '@skarab/network';
import {
  type AnyApi,
  type Api,
  ApiKey,
  apiVersionsApi,
  decodeRequestFrame,
  decodeResponseFrame,
  ErrorCode,
  encodeRequestFrame,
  encodeResponseFrame,
  metadataApi,
  newApiVersionsRequest,
  newApiVersionsResponse,
  newMetadataRequest,
  newMetadataResponse,
  newSaslAuthenticateRequest,
  newSaslHandshakeRequest,
  saslAuthenticateApi,
  saslHandshakeApi,
} from '@skarab/protocol';
import { formatPrincipal, plainClient, plainExchange, SaslAuthenticator } from '@skarab/security';
import { StoppedClock } from '../../../../../tests/harness/stopped-clock.ts';
import { AuthenticationStep } from './authentication-step.ts';

const FAILURE_DELAY_MS = 50;
/** More than a second, the minimum between two authentications. */
const SESSION_MS = 1200;

/** Responds with the key of the API and the principal. */
const apis: FrameHandler = {
  overlaps: () => false,
  handle: ({ principal }, frame, respond) =>
    respond([sized(Buffer.from(`${frame.readInt16BE()} ${formatPrincipal(principal)}`))]),
  onClosed: () => {},
};

const saslWith = (maxReauthMs: number) => (): SaslAuthenticator =>
  new SaslAuthenticator({
    mechanisms: new Map([
      ['PLAIN', { maxReauthMs, begin: () => plainExchange((_user, password) => password === 'secret') }],
    ]),
    maxReceiveBytes: 1000,
    failureDelayMs: FAILURE_DELAY_MS,
  });

function sized(body: Buffer): Buffer {
  const length = Buffer.alloc(4);
  length.writeInt32BE(body.length);
  return Buffer.concat([length, body]);
}

async function listen(t: TestContext, handler = apis, maxReauthMs = 0, clock: Clock = systemClock): Promise<Listener> {
  const listener = new Listener({
    name: 'SASL_PLAINTEXT',
    host: '127.0.0.1',
    port: 0,
    maxRequestBytes: 1 << 20,
    maxIdleMs: 60_000,
    backlog: 50,
    sasl: saslWith(maxReauthMs),
    handler: new AuthenticationStep(handler, clock),
    clock,
    logger: silentLogger,
  });
  await listener.bind();
  listener.open();
  t.after(() => listener.stop(0));
  return listener;
}

async function open(t: TestContext): Promise<Socket> {
  const { port } = await listen(t);
  const socket = connect(port, '127.0.0.1');
  t.after(() => socket.destroy());
  return socket;
}

/** Resolves when the connection is closed or reset. */
function closed(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    socket.on('error', () => {}).once('close', () => resolve());
  });
}

/** Sends a request and returns the response without its length. */
async function exchange<Request>(
  socket: Socket,
  api: Api<Request, unknown>,
  version: number,
  request: NoInfer<Request>,
): Promise<Buffer> {
  const header = { requestApiKey: api.key, requestApiVersion: version, correlationId: 7, clientId: 'test' };
  socket.write(Buffer.concat(encodeRequestFrame(header, api.encodeRequest, request) as Uint8Array[]));
  const [response] = (await once(socket, 'data')) as [Buffer];
  return response.subarray(4);
}

const requestVersions = (socket: Socket) => exchange(socket, apiVersionsApi, 4, newApiVersionsRequest());
const requestMetadata = (socket: Socket) => exchange(socket, metadataApi, 12, newMetadataRequest());
const shakeHands = (socket: Socket) =>
  exchange(socket, saslHandshakeApi, 1, newSaslHandshakeRequest({ mechanism: 'PLAIN' }));

async function sendPassword(socket: Socket, password: string): Promise<ErrorCode> {
  const request = newSaslAuthenticateRequest({ authBytes: Buffer.from(`\0alice\0${password}`) });
  const response = await exchange(socket, saslAuthenticateApi, 2, request);
  const { body } = decodeResponseFrame(response, saslAuthenticateApi.key, 2);
  return saslAuthenticateApi.decodeResponse(body, 2).errorCode;
}

test('serves an authenticated client under its principal', async (t) => {
  const socket = await open(t);
  assert.equal(String(await requestVersions(socket)), '18 User:ANONYMOUS');
  await shakeHands(socket);
  assert.equal(await sendPassword(socket, 'secret'), ErrorCode.NONE);
  assert.equal(String(await requestMetadata(socket)), '3 User:alice');
});

test('delays the response to a wrong password, then closes the connection', async (t) => {
  const socket = await open(t);
  await shakeHands(socket);
  const startMs = performance.now();
  const closing = closed(socket);
  assert.equal(await sendPassword(socket, 'guess'), ErrorCode.SASL_AUTHENTICATION_FAILED);
  assert.ok(performance.now() - startMs >= FAILURE_DELAY_MS - 1);
  await closing;
});

for (const [what, bytes] of [
  ['another request', sized(Buffer.of(0, 3, 0, 12, 0, 0, 0, 7, 0xff, 0xff))],
  ['a malformed request', sized(Buffer.of(0, 17, 0, 1))],
  ['a frame above sasl.server.max.receive.size', Buffer.of(0, 0, 4, 0)],
] as const) {
  test(`closes the connection of an unauthenticated client on ${what}`, async (t) => {
    const socket = await open(t);
    socket.resume().write(bytes);
    await closed(socket);
  });
}

/** Serves ApiVersions and Metadata; records the principal of each Metadata request. */
class FakeBroker implements FrameHandler {
  readonly served: string[] = [];

  overlaps(): boolean {
    return false;
  }

  handle({ id, principal }: PeerConnection, frame: Buffer, respond: (response: ResponseChunks) => void): void {
    const { apiKey, apiVersion, header } = decodeRequestFrame(frame);
    const isMetadata = apiKey === ApiKey.METADATA;
    if (isMetadata) this.served.push(`${formatPrincipal(principal)} ${id}`);
    const apiKeys = [metadataApi, saslHandshakeApi, saslAuthenticateApi].map(({ key, validVersions }) => ({
      apiKey: key,
      minVersion: validVersions.min,
      maxVersion: validVersions.max,
    }));
    const api: AnyApi = isMetadata ? metadataApi : apiVersionsApi;
    const message = isMetadata ? newMetadataResponse() : newApiVersionsResponse({ apiKeys });
    respond(encodeResponseFrame(header.correlationId, apiKey, apiVersion, api.encodeResponse, message));
  }

  onClosed(): void {}
}

function clientOptions(password: string): ClientConnectionOptions {
  return {
    dialer: tcpDialer,
    clientId: 'test',
    maxInFlight: 1,
    maxResponseBytes: 1 << 20,
    setupTimeoutMs: 120_000,
    requestTimeoutMs: 120_000,
    clock: systemClock,
    sasl: plainClient('alice', password),
  };
}

test('a client connection authenticates again before its session ends', async (t) => {
  const broker = new FakeBroker();
  const clock = new StoppedClock();
  const { port } = await listen(t, broker, SESSION_MS, clock);
  const connection = await ClientConnection.open({ host: '127.0.0.1', port }, { ...clientOptions('secret'), clock });
  t.after(() => connection.close());
  for (let i = 0; i < 3; i++) {
    await connection.send(metadataApi, newMetadataRequest());
    clock.advance(0.95 * SESSION_MS);
  }
  const [first] = broker.served;
  assert.match(first ?? '', /^User:alice /);
  assert.deepEqual(broker.served, [first, first, first]);
});

test('a client connection with a wrong password fails with the message of the server', async (t) => {
  const { port } = await listen(t, new FakeBroker());
  await assert.rejects(ClientConnection.open({ host: '127.0.0.1', port }, clientOptions('guess')), {
    code: 'AUTHENTICATION',
    message: `127.0.0.1:${port}: Authentication failed: Invalid username or password`,
    retriable: false,
  });
});
