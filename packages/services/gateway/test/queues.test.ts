/** Workers that process a queue with HTTP requests to any node of a gateway. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { GatewayServer } from '@skarab/gateway';
import { startBroker, type TestBroker } from '@skarab/testing';
import { compareWithDescription } from './described-api.ts';

let broker: TestBroker;
let one: GatewayServer;
let other: GatewayServer;

before(async () => {
  broker = await startBroker({
    topics: ['jobs', 'slow'],
    config: { 'group.share.assignment.interval.ms': '0' },
  });
  const kafka = await broker.client();
  [one, other] = await Promise.all([GatewayServer.start({ kafka, port: 0 }), GatewayServer.start({ kafka, port: 0 })]);
});

after(async () => {
  await one?.close();
  await other?.close();
  await broker?.close();
});

interface Job {
  readonly receipt: string;
  readonly deliveryCount: number;
  readonly text: string;
}

async function post(node: GatewayServer, path: string, body?: unknown): Promise<{ status: number; body: never }> {
  const url = `${node.url}${path}`;
  const request = JSON.stringify(body) ?? '';
  const response = await fetch(url, { method: 'POST', body: request });
  const [{ status }, text] = [response, await response.text()];
  await compareWithDescription({ method: 'POST', url, request, status, response: text });
  return { status, body: JSON.parse(text) as never };
}

async function acquire(node: GatewayServer, queue: string, count: number, options = ''): Promise<Job[]> {
  const jobs: Job[] = [];
  while (jobs.length < count) {
    const { status, body } = await post(
      node,
      `/v1/topics/${queue}/acquire?max=${count - jobs.length}&wait=5${options}`,
    );
    assert.equal(status, 200, JSON.stringify(body));
    jobs.push(...(body as { records: Job[] }).records);
  }
  return jobs;
}

test('a record acquired at one node is acknowledged at another', async () => {
  await broker.produce(
    'jobs',
    ['a', 'b', 'c'].map((value) => ({ value })),
  );

  const [first] = await acquire(one, 'jobs/queues/workers', 1);
  const rest = await acquire(other, 'jobs/queues/workers', 2);
  assert.deepEqual(
    [first, ...rest].map((job) => job?.text),
    ['a', 'b', 'c'],
  );

  const [second, third] = rest.map(({ receipt }) => receipt);
  assert.equal((await post(other, '/v1/receipts/renew', [first?.receipt])).status, 200);

  const done = { status: 200, body: { done: 2, expired: [] } };
  assert.deepEqual(await post(one, '/v1/receipts/acknowledge', [first?.receipt, second]), done);
  assert.deepEqual(await post(other, '/v1/receipts/release', [third]), { ...done, body: { done: 1, expired: [] } });

  const again = await acquire(one, 'jobs/queues/workers', 1);
  assert.partialDeepStrictEqual(again, [{ text: 'c', deliveryCount: 2 }]);

  const expired = await post(other, '/v1/receipts/acknowledge', [third, again[0]?.receipt]);
  assert.deepEqual(expired, { status: 410, body: { done: 1, expired: [third] } });
  assert.equal((await post(one, '/v1/topics/none/queues/workers/acquire?wait=0')).status, 404);

  for (const max of ['0', '1.5'])
    assert.equal((await post(one, `/v1/topics/jobs/queues/workers/acquire?wait=0&max=${max}`)).status, 400);
  assert.equal((await post(one, '/v1/receipts/acknowledge', ['x'])).status, 400);
});

test('records come back when a client is too late or its node ends', async () => {
  await broker.produce('slow', { value: 'late' });
  await acquire(one, 'slow/queues/workers', 1, '&lock=0.1');
  const [late] = await acquire(one, 'slow/queues/workers', 1);
  assert.partialDeepStrictEqual(late, { text: 'late', deliveryCount: 2 });
  await broker.produce('slow', { value: 'orphan' });
  const doomed = await GatewayServer.start({ kafka: await broker.client(), port: 0 });
  const [orphan] = await acquire(doomed, 'slow/queues/workers', 1);
  assert.equal(orphan?.text, 'orphan');
  await doomed.close();
  const [adopted] = await acquire(one, 'slow/queues/workers', 1);
  assert.partialDeepStrictEqual(adopted, { text: 'orphan', deliveryCount: 2 });
});

test('a queue works again after a failure, for clients that never pause', async () => {
  await broker.produce('jobs', { value: 'd' });
  broker.faults.fail('ShareGroupHeartbeat', 'GROUP_AUTHORIZATION_FAILED', {
    when: ({ groupId }) => groupId.includes('late-permission'),
  });
  assert.equal((await post(one, '/v1/topics/jobs/queues/late-permission/acquire?wait=5')).status, 403);
  await acquire(one, 'jobs/queues/late-permission', 1);
});

test('refuses receipts of countless gateways', async () => {
  const receipts = Array.from({ length: 101 }, (_, i) => `node${i}.lease`);
  assert.equal((await post(one, '/v1/receipts/acknowledge', receipts)).status, 413);
  const many = Array.from({ length: 10_001 }, (_, i) => `node.lease${i}`);
  assert.equal((await post(one, '/v1/receipts/acknowledge', many)).status, 413);
});
