/**
 * Skarab and JVM Kafka respond alike to clients that push metrics (KIP-714), and advertise the same APIs when they
 * accept them.
 */
// Needs bash, because it runs the scripts in bin/.
import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { type Uuid, ZERO_UUID } from '@skarab/base';
import { ConfigResourceType } from '@skarab/config';
import {
  ApiKey,
  type GetTelemetrySubscriptionsResponse,
  newGetTelemetrySubscriptionsRequest,
  newIncrementalAlterConfigsRequest,
  newPushTelemetryRequest,
  type PushTelemetryRequest,
} from '@skarab/protocol';
import { compress, compressionTypes } from '@skarab/records';
import { until } from '../../../../tests/harness/eventually.ts';
import { type BrokerProcess, connectTo, skarab, startBroker } from '../../../../tests/harness/raw-client/brokers.ts';
import type { RawClient } from '../../../../tests/harness/raw-client/raw-client.ts';
import { recordedFromJvm } from '../../../../tests/harness/recordings.ts';
import { advertisedApis } from './transcript/api-table.ts';

const reader = fileURLToPath(new URL('java/ClientMetricsReader.java', import.meta.url));
const properties = { 'telemetry.max.bytes': '1000' };
const subscription = {
  metrics: 'org.apache.kafka.producer.,org.apache.kafka.consumer.,a.,b.,c.,org.apache.kafka.admin.client.',
  'interval.ms': '60000',
  match: 'client_id=raw-.*,client_source_address=127.0.0.1',
};
/** Messages with empty resources. */
const metrics = Buffer.from('0a00'.repeat(400), 'hex');

class Session {
  readonly #client: RawClient;
  #lastId = 1;

  constructor(client: RawClient) {
    this.#client = client;
  }

  newId(): Uuid {
    const bytes = Buffer.alloc(16, 0x47);
    bytes.writeInt32BE(this.#lastId++, 8);
    return bytes.toString('base64url');
  }

  get(clientInstanceId: Uuid): Promise<GetTelemetrySubscriptionsResponse> {
    const request = newGetTelemetrySubscriptionsRequest({ clientInstanceId });
    return this.#client.call(ApiKey.GET_TELEMETRY_SUBSCRIPTIONS, 0, request);
  }

  push(request: Partial<PushTelemetryRequest>): Promise<object> {
    return this.#client.call(ApiKey.PUSH_TELEMETRY, 0, newPushTelemetryRequest({ metrics, ...request }));
  }

  /** Pushes with the current subscription of a new client. */
  async pushOnce(request: Partial<PushTelemetryRequest>): Promise<object> {
    const clientInstanceId = this.newId();
    const { subscriptionId } = await this.get(clientInstanceId);
    return this.push({ clientInstanceId, subscriptionId, ...request });
  }

  /** Makes the broker request metrics, and waits until it does. */
  async subscribe(): Promise<void> {
    const configs = Object.entries(subscription).map(([name, value]) => ({ name, configOperation: 0, value }));
    const resource = { resourceType: ConfigResourceType.CLIENT_METRICS, resourceName: 's', configs };
    const request = newIncrementalAlterConfigsRequest({ resources: [resource] });
    await this.#client.call(ApiKey.INCREMENTAL_ALTER_CONFIGS, 1, request);
    await until(async () => (await this.get(ZERO_UUID)).requestedMetrics.length > 0);
  }
}

async function responses(t: TestContext, broker: BrokerProcess): Promise<Record<string, unknown>> {
  const session = new Session(await connectTo(t, broker.port));
  const seen: Record<string, unknown> = { apis: await advertisedApis(broker.port) };
  seen['without a subscription'] = await session.get(session.newId());
  await session.subscribe();

  const clientInstanceId = session.newId();
  const first = await session.get(clientInstanceId);
  const { subscriptionId } = first;
  seen['subscription'] = first;
  seen['subscription again'] = await session.get(clientInstanceId);
  seen['push'] = await session.push({ clientInstanceId, subscriptionId });
  seen['push again'] = await session.push({ clientInstanceId, subscriptionId });
  seen['last push'] = await session.push({ clientInstanceId, subscriptionId, terminating: true });
  seen['push after the last'] = await session.push({ clientInstanceId, subscriptionId });

  for (const [compressionType, name] of compressionTypes.entries()) {
    const compressed = Buffer.from(compress(name, metrics));
    seen[name] = await session.pushOnce({ compressionType, metrics: compressed });
    const large = Buffer.from(compress(name, Buffer.alloc(2000, metrics)));
    seen[`${name}, too large`] = await session.pushOnce({ compressionType, metrics: large });
    if (compressionType === 0) continue;
    seen[`${name}, malformed`] = await session.pushOnce({ compressionType, metrics: Buffer.alloc(50, 'x') });
  }
  seen['unknown compression'] = await session.pushOnce({ compressionType: 5 });
  seen['nothing'] = await session.pushOnce({ metrics: Buffer.alloc(0) });
  seen['no instance ID'] = await session.push({});

  const other = session.newId();
  seen['unknown subscription'] = await session.push({ clientInstanceId: other, subscriptionId: 1 });
  seen['subscription after that'] = await session.get(other);
  return seen;
}

test('responds as JVM Kafka to clients that push metrics', async (t) => {
  const expected = await recordedFromJvm(t, [responses, properties], async (jvm) => {
    const env = { CLASSPATH: await jvm.compile(reader) };
    const reporting = { ...properties, 'metric.reporters': 'ClientMetricsReader' };
    return responses(t, await startBroker(t, jvm, { properties: reporting, env }));
  });
  const collector = createServer((_request, response) => response.end());
  await new Promise<void>((resolve) => collector.listen(0, '127.0.0.1', resolve));
  t.after(() => collector.close());
  const url = `http://127.0.0.1:${(collector.address() as AddressInfo).port}/v1/metrics`;
  const ours = await startBroker(t, skarab, { properties, env: { SKARAB_CLIENT_METRICS_URL: url } });
  assert.deepEqual(await responses(t, ours), expected);
});
