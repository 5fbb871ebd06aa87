import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Code, type ConnectRouter, createClient, createConnectRouter, createContextValues } from '@connectrpc/connect';
import { createConnectTransport } from '@connectrpc/connect-node';
import { silentLogger, systemClock } from '@skarab/base';
import { HttpError, HttpServer, type NodeRequestDetails } from '@skarab/http';
import { CallDispatcher } from './call-dispatcher.ts';
import { RecordService } from './generated/skarab/v1/skarab_pb.ts';

const MIB = 1 << 20;

/** Returns a client of the service. */
async function start(
  t: TestContext,
  { handlers }: ConnectRouter,
  { httpVersion = '1.1', reserve }: { httpVersion?: '1.1' | '2'; reserve?: NodeRequestDetails['reserve'] },
) {
  const byPath = new Map(handlers.map((handler) => [handler.requestPath, handler]));
  const dispatcher = new CallDispatcher({ clock: systemClock, handlers: byPath, logger: silentLogger, stallMs: 200 });

  const server = new HttpServer({
    host: '127.0.0.1',
    port: 0,
    routes: [],
    logger: silentLogger,
    nodeRoutes: [
      {
        prefix: '/',
        handle: (incoming, outgoing, details) =>
          dispatcher.serve(incoming, outgoing, createContextValues(), reserve ?? details.reserve),
      },
    ],
  });

  await server.start();
  t.after(() => server.stop(0));
  return createClient(
    RecordService,
    createConnectTransport({ baseUrl: `http://127.0.0.1:${server.port}`, httpVersion }),
  );
}

for (const httpVersion of ['1.1', '2'] as const)
  test(`a client that takes nothing is disconnected, with HTTP/${httpVersion}`, async (t) => {
    let sent = 0;
    const { promise: ended, resolve: onEnded } = Promise.withResolvers<void>();
    const router = createConnectRouter().rpc(RecordService.method.subscribe, async function* (_, { signal }) {
      signal.addEventListener('abort', () => onEnded());
      for (;;) {
        sent++;
        yield { records: [{ value: new Uint8Array(MIB) }] };
      }
    });
    const client = await start(t, router, { httpVersion });
    const responses = client.subscribe({ topic: 'a' })[Symbol.asyncIterator]();
    await responses.next();
    await ended;
    assert.ok(sent < 40, `${sent} MiB were sent`);
    // The rest of the response is missing.
    await responses.return?.().catch(() => {});
  });

test('a call is UNAVAILABLE while the bodies of others take too much memory', async (t) => {
  const router = createConnectRouter().rpc(RecordService.method.produce, () => ({}));
  let leftBytes = 1000;
  const client = await start(t, router, {
    reserve: (bytes) => {
      leftBytes -= bytes;
      if (leftBytes < 0) throw new HttpError(503, 'too many large requests at once');
    },
  });
  await client.produce({ records: [{ value: new Uint8Array(500) }] });
  await assert.rejects(client.produce({ records: [{ value: new Uint8Array(500) }] }), { code: Code.Unavailable });
});
