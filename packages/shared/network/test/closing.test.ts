/**
 * A client may close its connection without waiting for responses, as one with acks=0 does. Kafka handles all that it
 * has sent before.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ManualClock } from '@skarab/base/testing';
import { type FrameHandler, RequestBudget, silentProbe } from '@skarab/network';
import { CertificateAuthority } from '@skarab/network/testing';
import { acceptorOf, bindListener, openSecureSocket, openSocket, SECURED, type Secured } from './test-listener.ts';

/** More than enough for the end of the stream to arrive over loopback. */
const TURNS = 20;
const ca = new CertificateAuthority('test CA');
const requestOf = (number: number): Buffer => Buffer.from([0, 0, 0, 1, number]);

/** Responds to request 0 only when the test says so. */
class Handler implements FrameHandler {
  readonly seen: number[] = [];
  readonly closed = Promise.withResolvers<void>();
  readonly first = Promise.withResolvers<() => void>();
  overlaps = (): boolean => false;
  onClosed = (): void => this.closed.resolve();
  handle: FrameHandler['handle'] = (_connection, [number], respond) => {
    this.seen.push(number!);
    if (number === 0) this.first.resolve(() => respond(null));
    else respond(null);
  };
}

async function connect(t: TestContext, handler: FrameHandler, protocol: Secured | 'TCP'): Promise<Socket> {
  const isSecure = protocol !== 'TCP';
  const listener = await bindListener(
    handler,
    isSecure ? { transport: acceptorOf(protocol, ca.issue('b')).transport } : {},
  );
  listener.open();
  t.after(() => listener.stop(0));
  return isSecure ? openSecureSocket(listener, { ca: ca.cert }) : openSocket(listener);
}

test('an exception of the handler closes only its connection', async (t) => {
  const handler = new Handler();
  handler.handle = () => assert.fail('a bug in the dispatcher');
  (await connect(t, handler, 'TCP')).write(requestOf(1));
  await handler.closed.promise;
});

for (const protocol of ['TCP', ...SECURED] as const) {
  test(`handles the requests that wait behind a slow one after the client has closed, over ${protocol}`, async (t) => {
    const handler = new Handler();
    const socket = await connect(t, handler, protocol);
    await once(socket.end(Buffer.concat([0, 1, 2].map(requestOf))), 'finish');
    const respond = await handler.first.promise;
    for (let turn = 0; turn < TURNS; turn++) await nextTurn();
    respond();
    await handler.closed.promise;
    assert.deepEqual(handler.seen, [0, 1, 2]);
  });

  test(`closes at once if no request waits behind the slow one, over ${protocol}`, async (t) => {
    const handler = new Handler();
    const socket = await connect(t, handler, protocol);
    socket.end(requestOf(0));
    await handler.closed.promise;
    assert.deepEqual(handler.seen, [0]);
  });
}

test('the incomplete large request of a client that has closed keeps no memory', async (t) => {
  const budget = new RequestBudget(500, 10 << 20);
  const beginning = Buffer.alloc(2 << 20);
  beginning.writeInt32BE(8 << 20);
  const bytes = Buffer.concat([requestOf(0), requestOf(1), beginning]);
  let unread = bytes.length;

  const onBytesIn = (length: number): void => {
    unread -= length;
  };

  const options = { budget, probe: { ...silentProbe, onBytesIn }, maxRequestBytes: 8 << 20 };
  const listener = await bindListener(new Handler(), options);
  listener.open();
  t.after(() => listener.stop(0));

  const socket = await openSocket(listener);
  socket.write(bytes);
  while (unread > 0) await nextTurn();
  budget.reserve(4 << 20, () => {});
  const freed = Promise.withResolvers<void>();
  assert.equal(budget.reserve(4 << 20, freed.resolve), false);

  socket.end();
  await freed.promise;
  assert.equal(budget.queuedRequests, 1);
});

test('does not wait longer than connections.max.idle.ms for the slow request of a client that has closed', async (t) => {
  const clock = new ManualClock(0);
  const handler = new Handler();
  const listener = await bindListener(handler, { clock, maxIdleMs: 60_000 });
  listener.open();
  t.after(() => listener.stop(0));
  const socket = await openSocket(listener);
  socket.end(Buffer.concat([0, 1].map(requestOf)));
  await handler.first.promise;
  while (listener.connectionCount > 0) {
    clock.advance(5000);
    await nextTurn();
  }
  assert.ok(clock.monotonicMs() > 60_000);
  assert.deepEqual(handler.seen, [0]);
});
