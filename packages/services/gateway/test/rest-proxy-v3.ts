/** What version 3 promises beyond the recorded responses of Confluent's REST Proxy. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { exchange } from './exchange.ts';
import { broker, gateway } from './running-gateway.ts';

const clusters = (await exchange(gateway.url, { call: 'GET /v3/clusters' })) as { data: { cluster_id: string }[] };
const id = clusters.data[0]!.cluster_id;
/** The URL of the cluster. */
const cluster = `${gateway.url}/v3/clusters/${id}`;

test('is also served below /kafka', async () => {
  await exchange(gateway.url, { call: `GET /kafka/v3/clusters/${id}/brokers/1`, response: /\/kafka\/v3\/clusters\// });
});

test('returns 404 for the configurations of an unknown broker, which the client would wait for', async () => {
  await exchange(cluster, { call: 'GET /brokers/7/configs', status: 404 });
});

test('writes the headers of a record', async () => {
  await broker.createTopic({ topic: 'headers' });
  const body = { headers: [{ name: 'Header-1', value: btoa('one') }] };
  await exchange(cluster, { call: 'POST /topics/headers/records', type: 'application/json', body });
  const [message] = await broker.messages('headers');
  assert.equal(message?.headers['Header-1']?.toString(), 'one');
});

test('reports on a record before the client sends the next one', { timeout: 20_000 }, async () => {
  await broker.createTopic({ topic: 'steps' });
  const url = new URL(`${cluster}/topics/steps/records`);
  const outgoing = request(url, { method: 'POST', headers: { 'content-type': 'application/json' } });
  outgoing.write('{"value":{"type":"STRING","data":"first"}}');
  const [incoming] = (await once(outgoing, 'response')) as [IncomingMessage];
  const lines = createInterface(incoming)[Symbol.asyncIterator]();
  assert.match(String((await lines.next()).value), /"error_code":200/);
  outgoing.write('{"value":{"type":"STRING","data":"second"}}');
  assert.match(String((await lines.next()).value), /"error_code":200/);
  outgoing.end();
  assert.equal((await lines.next()).done, true);
});
