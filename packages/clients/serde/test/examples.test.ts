/** Runs the programs of docs/client/schemas.md. */
import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { RegistryStub } from '@skarab/serde/testing';
import { startBroker } from '@skarab/testing';

test('the examples of the documentation work', async (t) => {
  await using broker = await startBroker();
  const stub = new RegistryStub();
  const server = createServer(async (request, response) => {
    const body = Buffer.concat(await request.toArray()).toString();
    const { status, body: result } = stub.handle(request.method!, request.url!, JSON.parse(body || 'null'));
    response.writeHead(status).end(JSON.stringify(result));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  process.env['KAFKA_BOOTSTRAP_SERVERS'] = broker.bootstrapServers;
  process.env['SCHEMA_REGISTRY_URL'] = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  const printed: string[] = [];
  t.mock.method(console, 'log', (line: string) => printed.push(line));
  for (const name of ['avro', 'json-schema', 'protobuf']) await import(`../../../../examples/schemas/${name}.ts`);
  assert.equal(printed[0], '2 × tea');
  assert.match(printed[1]!, /for payments: the value\/cents must be >= 1/);
  const [message] = await broker.messages('temperatures');
  assert.match(Buffer.from(message!.value as Uint8Array).toString('hex'), /^0000000003000a/);
});
