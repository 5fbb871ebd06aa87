import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { EventStreams } from './event-streams.ts';

test('counts the events of all streams, and notices when one has ended', async (t) => {
  const responses: ServerResponse[] = [];
  const server = createServer((request, response) => {
    assert.equal(request.url, '/v1/topics/orders/records');
    responses.push(response);
    response.write('retry: 1000\nid: 0\n\n');
  });
  server.listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const streams = await EventStreams.open(new URL(`http://127.0.0.1:${port}`), 'orders', 3);
  t.after(() => streams.close());
  assert.equal(responses.length, 3);
  for (const response of responses) response.write('id: 1\ndata: {}\n\n');
  await streams.received(3);
  responses[0]!.socket!.end();
  await assert.rejects(streams.received(4), /has ended an event stream/);
});
