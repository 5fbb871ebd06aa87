/**
 * Clients push their metrics to Skarab, which sends them to a collector with the attributes that tell clients apart
 * (KIP-714).
 */
import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { Kafka } from '@skarab/client';
import { startBrokerProcess } from '../../harness/kafka-jvm/broker.ts';
import { type KafkaJvm, requireKafkaJvm, runProgram, type ToolResult } from '../../harness/kafka-jvm/jvm.ts';
import { pollUntil } from '../cluster/harness.ts';
import { requireThirdParty, skarab } from '../harness.ts';

const printer = fileURLToPath(new URL('java/PrintMetrics.java', import.meta.url));
const pythonProducer = fileURLToPath(new URL('../python/metrics_with_confluent.py', import.meta.url));

/** What a client must have pushed. */
interface Expected {
  readonly clientId: string;
  readonly software: string;
  readonly metric: string;
}

/** A broker that requests metrics, and the collector to which it sends them. */
class Scene {
  readonly #jvm: KafkaJvm;
  readonly #bodies: Buffer[];
  readonly server: string;

  private constructor(jvm: KafkaJvm, server: string, bodies: Buffer[]) {
    this.#jvm = jvm;
    this.server = server;
    this.#bodies = bodies;
  }

  static async start(t: TestContext, jvm: KafkaJvm): Promise<Scene> {
    const bodies: Buffer[] = [];
    const collector = createServer(async (request, response) => {
      bodies.push(Buffer.concat(await request.toArray()));
      response.end();
    });
    await new Promise<void>((resolve) => collector.listen(0, '127.0.0.1', resolve));
    t.after(() => {
      collector.close();
      collector.closeAllConnections();
    });
    const url = `http://127.0.0.1:${(collector.address() as AddressInfo).port}/v1/metrics`;
    const broker = await startBrokerProcess(skarab, { env: { SKARAB_CLIENT_METRICS_URL: url } });
    t.after(() => broker.stop());
    const scene = new Scene(jvm, broker.bootstrapServers, bodies);
    const metrics = 'org.apache.kafka.producer.,org.apache.kafka.consumer.';
    await scene.tool('client-metrics', ['--alter', '--name', 's', '--metrics', metrics, '--interval', '100']);
    return scene;
  }

  async tool(name: string, args: readonly string[], input = ''): Promise<void> {
    succeeded(await this.#jvm.run(name, ['--bootstrap-server', this.server, ...args], { input }));
  }

  /**
   * Waits for the metric, and has Java decode all that has arrived. Returns a string for each resource of the client.
   */
  async received({ clientId, software, metric }: Expected): Promise<string[]> {
    const hasArrived = (): boolean => this.#bodies.some((body) => body.includes(clientId) && body.includes(metric));
    await pollUntil(
      async () => hasArrived(),
      (isMet) => isMet,
      `${metric} of ${clientId} has arrived`,
    );
    // Concatenated messages are one message.
    const options = { classes: await this.#jvm.compile(printer), input: Buffer.concat(this.#bodies) };
    const { stdout } = succeeded(await this.#jvm.runClass('PrintMetrics', [], options));
    const own = stdout.split(/^resource_metrics \{$/m).filter((resource) => has(resource, 'client_id', clientId));
    assert(own.some((resource) => resource.includes(`name: "${metric}"`)));
    for (const resource of own) {
      assert(has(resource, 'client_software_name', software));
      assert(has(resource, 'principal', 'User:ANONYMOUS'));
      assert(has(resource, 'broker_id', '1'));
    }
    return own;
  }
}

function succeeded(result: ToolResult): ToolResult {
  assert.equal(result.code, 0, result.stdout + result.stderr);
  return result;
}

const has = (resource: string, name: string, value: string): boolean =>
  new RegExp(`key: "${name}"\\s+value \\{\\s+string_value: "${value}"`).test(resource);

test('a collector receives the metrics of Java clients and of ours', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const scene = await Scene.start(t, jvm);
  await scene.tool('console-producer', ['--topic', 'orders', '--command-property', 'client.id=shop'], 'a\nb\n');
  const consume = ['--topic', 'orders', '--from-beginning', '--max-messages', '2', '--group', 'stock'];
  await scene.tool('console-consumer', [...consume, '--command-property', 'client.id=stock-1']);
  const software = 'apache-kafka-java';
  await scene.received({ clientId: 'shop', software, metric: 'org.apache.kafka.producer.record.send.total' });
  const metric = 'org.apache.kafka.consumer.fetch.manager.records.consumed.total';
  const consumer = await scene.received({ clientId: 'stock-1', software, metric });
  assert(
    consumer.some((resource) => has(resource, 'group_id', 'stock')),
    'keeps the attributes of the client',
  );
  await using producer = new Kafka({ bootstrapServers: scene.server, clientId: 'till' }).producer();
  await producer.send({ topic: 'orders', value: 'c' });
  await scene.received({ clientId: 'till', software: 'skarab', metric: 'org.apache.kafka.producer.record.send.total' });
});

test('a collector receives the metrics of librdkafka', async (t) => {
  const jvm = await requireKafkaJvm(t);
  const software = await requireThirdParty(t, 'python');
  if (jvm === undefined || software === undefined) return;
  const scene = await Scene.start(t, jvm);
  succeeded(await runProgram(software.python, [pythonProducer, scene.server], {}));
  const metric = 'org.apache.kafka.producer.request.latency.avg';
  await scene.received({ clientId: 'shop', software: 'confluent-kafka-python', metric });
});
