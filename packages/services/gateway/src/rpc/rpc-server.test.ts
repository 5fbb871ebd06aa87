import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import { ANONYMOUS_CALLER, type Caller, HttpServer } from '@skarab/http';
import type { RpcContext } from './rpc-context.ts';
import { RpcServer } from './rpc-server.ts';

test('a call uses the Kafka clients of its caller', async (t) => {
  const callers: Caller[] = [];
  const admin = { listTopics: async () => [{ name: 'orders', topicId: 'x', isInternal: false }] };
  const of = (caller: Caller) => {
    callers.push(caller);
    return { admin: () => admin };
  };

  const context = { clients: { of }, clock: systemClock, logger: silentLogger } as unknown as RpcContext;
  const rpc = new RpcServer(context, new AbortController().signal);
  const caller: Caller = { ...ANONYMOUS_CALLER, credentials: { kind: 'token', token: 'secret' } };

  const server = new HttpServer({
    host: '127.0.0.1',
    port: 0,
    routes: [],
    logger: silentLogger,
    nodeRoutes: [
      { prefix: '/', handle: (incoming, outgoing, details) => rpc.serve(incoming, outgoing, { ...details, caller }) },
    ],
  });
  await server.start();
  t.after(() => server.stop(0));

  const response = await fetch(`http://127.0.0.1:${server.port}/skarab.v1.AdminService/ListTopics`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: '{}',
  });
  assert.deepEqual(await response.json(), { topics: [{ name: 'orders', topicId: 'x', internal: false }] });
  assert.deepEqual(callers, [caller]);
});
