/** Two gateways: writes with idempotency keys and a schema, a queue whose receipts go to the other one, a webhook. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { text } from '@skarab/client';
import { committedOutput } from '../../harness/streams/committed-output.ts';
import { ascending, credentials, type Part, type Platform, patiently, writeOne } from './platform.ts';
import type { Service } from './service.ts';

const TOPIC = 'requests';
const SCHEMA = JSON.stringify({ type: 'record', name: 'Request', fields: [{ name: 'n', type: 'int' }] });

export async function startGateway(platform: Platform, registries: readonly Service[]): Promise<Part> {
  await platform.createTopic(TOPIC);
  await registries[0]!.call('POST', `/subjects/${TOPIC}-value/versions`, { schema: SCHEMA });
  const delivered: number[] = [];
  const instances = await platform.startServices('gateway --config', 2, {
    'bootstrap.servers': platform.cluster.bootstrapServers,
    'schema.registry.url': registries.map(({ url }) => url).join(','),
    'webhooks.file': await receiveWebhook(platform, delivered),
    ...credentials('client.'),
  });
  let turn = 0;
  const next = (): Service => instances[turn++ % instances.length]!;

  const responses: unknown[] = [];
  const write = (n: number) =>
    next().call('POST', `/v1/topics/${TOPIC}/records?key=${n}`, { n }, { 'idempotency-key': `key-${n}` });
  const writes = platform.startLoad('gateway', async (n) => responses.push(await patiently(() => write(n))), 1000);

  const processed: number[] = [];
  const work = async (): Promise<void> => {
    const from = next();
    const { records } = await from.call('POST', `/v1/topics/${TOPIC}/queues/workers/acquire?max=100&wait=1`);
    if (records.length === 0) return;
    processed.push(...records.map(({ value }: { value: { n: number } }) => value.n));
    const receipts = records.map(({ receipt }: { receipt: string }) => receipt);
    // While the other gateway is down, a load balancer would send the receipts to this one.
    const acknowledge = (to: Service) => to.call('POST', '/v1/receipts/acknowledge', receipts);
    await acknowledge(instances.find((other) => other !== from)!).catch(() => acknowledge(from));
  };
  platform.startLoad('queue', () => patiently(work), 1000);

  return {
    progress: async () => Math.min(delivered.length, processed.length),

    async finish() {
      await patiently(() => work().then(() => new Set(processed).size >= writes.count));
      for (const n of writes.numbers) assert.deepEqual(await patiently(() => write(n)), responses[n]);
    },

    async check() {
      const keys = (await committedOutput(platform.kafka, TOPIC, text)).map(([key]) => Number(key));
      assert.deepEqual(ascending(keys), writes.numbers);
      for (const received of [delivered, processed]) {
        assert.deepEqual(ascending(new Set(received)), writes.numbers);
        assert.equal(received.lastIndexOf(0), received.indexOf(0), 'the webhook or the queue has started again');
      }
    },

    damage: () => writeOne(platform.kafka, TOPIC, '0', 'again'),
  };
}

/** Starts the receiver of an outgoing webhook, and returns the file that configures it. */
async function receiveWebhook(platform: Platform, delivered: number[]): Promise<string> {
  const server = createServer(async (request, response) => {
    delivered.push(Number(/"n":(\d+)/.exec(await readText(request))?.[1]));
    response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  platform.defer(() => server.close().closeAllConnections());

  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const file = join(platform.directory, 'webhooks.json');
  await writeFile(
    file,
    JSON.stringify({ outgoing: { billing: { topic: TOPIC, url, from: 'earliest', allowPrivateNetworks: true } } }),
  );
  return file;
}
