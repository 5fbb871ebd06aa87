/** Streams whose token expires while they wait. Each would wait for ever otherwise. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { after, describe, test } from 'node:test';
import { Code, createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { systemClock } from '@skarab/base';
import { GatewayServer } from '@skarab/gateway';
import { Authentication } from '@skarab/http';
import { startBroker } from '@skarab/testing';
import { RecordService } from '../src/rpc/generated/skarab/v1/skarab_pb.ts';

const broker = await startBroker({ topics: ['orders'] });
const kafka = await broker.client();
const authentication = new Authentication({
  tokens: (_, onChecked) => onChecked({ user: 'alice', expiresAtMs: Date.now() }),
  allowsAnonymous: false,
  realm: 'test',
  clock: systemClock,
});
const gateway = await GatewayServer.start({ kafka, http: { authentication }, port: 0 });
after(async () => {
  await gateway.close();
  await broker.close();
});

const headers = { authorization: 'Bearer token', 'content-type': 'application/json' };
const url = `${gateway.url}/v1/topics/orders/records`;
const REASON = '{"error_code":401,"message":"the token has expired"}';
const UNAUTHENTICATED = { code: Code.Unauthenticated, rawMessage: 'the token has expired' };
const records = createClient(RecordService, createGrpcTransport({ baseUrl: gateway.url }));

describe('when its token expires', { concurrency: true }, () => {
  test('an event stream ends with a failure', async () => {
    const events = await (await fetch(url, { headers })).text();
    assert.ok(events.endsWith(`event: failure\ndata: ${REASON}\n\n`), events);
  });

  test('a WebSocket is closed with the reason', async () => {
    const [{ code, reason }] = await once(new WebSocket(url, { headers }), 'close');
    assert.deepEqual([code, reason], [1008, 'the token has expired']);
  });

  test('streams of gRPC end with UNAUTHENTICATED', async () => {
    async function* requests() {
      yield { topic: 'orders' };
      await new Promise(() => {});
    }
    await Promise.all([
      assert.rejects(Array.fromAsync(records.subscribe({ topic: 'orders' }, { headers })), UNAUTHENTICATED),
      assert.rejects(Array.fromAsync(records.produceStream(requests(), { headers })), UNAUTHENTICATED),
    ]);
  });

  test('a stream of records of version 3 ends with a report', async () => {
    const clusters = await (await fetch(`${gateway.url}/v3/clusters`, { headers })).json();
    const { self } = (clusters as { data: { metadata: { self: string } }[] }).data[0]!.metadata;
    const outgoing = request(`${self}/topics/orders/records`, { method: 'POST', headers });
    outgoing.write('{}');
    const [incoming] = (await once(outgoing, 'response')) as [IncomingMessage];
    assert.equal((await text(incoming)).trim().split('\n').at(-1), REASON);
    outgoing.destroy();
  });
});
