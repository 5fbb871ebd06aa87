/** The smoke tests of the services and tools, by the name of their row in docs/kafka-versions.md. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { Kafka } from '@skarab/client';
import { take } from '@skarab/client/testing';
import { Visitor } from '@skarab/console/testing';
import { avro, SchemaRegistry } from '@skarab/serde';
import { startBroker } from '@skarab/testing';
import { startWorkerProcess, workerProperties } from '../../harness/connect/worker-process.ts';
import { until } from '../../harness/eventually.ts';
import { freePort } from '../../harness/ports.ts';
import { runProgram, scratchDirectory, skarab } from '../harness.ts';
import { ProgramProcess } from '../program-process.ts';
import { type Check, readValues } from './client-checks.ts';

const SKARAB = join(import.meta.dirname, '../../../bin/skarab');
const STRINGS = 'org.apache.kafka.connect.storage.StringConverter';
const TOOL_CALLS = [
  'kafka-topics --create --topic made --partitions 2',
  'kafka-topics --describe --topic made',
  'kafka-configs --alter --entity-type topics --entity-name made --add-config retention.ms=60000',
  'kafka-configs --describe --entity-type brokers --entity-name 1 --all',
  'kafka-acls --add --allow-principal User:alice --operation Read --topic made',
  'kafka-acls --list',
  'kafka-console-consumer --topic TOPIC --group tools --from-beginning --max-messages 1',
  'kafka-consumer-groups --describe --group tools',
  'kafka-consumer-groups --reset-offsets --group tools --topic TOPIC --to-earliest --execute',
  'kafka-groups --list',
  'kafka-get-offsets --topic TOPIC',
  'kafka-log-dirs --describe',
  'kafka-leader-election --election-type preferred --all-topic-partitions',
  'kafka-reassign-partitions --list',
  'kafka-transactions list',
  'kafka-features describe',
  'kafka-metadata-quorum describe --status',
  'kafka-broker-api-versions',
  'kafka-producer-perf-test --topic made --num-records 10 --record-size 10 --throughput -1',
  'kafka-topics --delete --topic made',
];

/** Starts a service as a process, and resolves with its URL. */
async function startService(t: TestContext, name: string, bootstrapServers: string): Promise<string> {
  const host = `127.0.0.1:${await freePort()}`;
  const service = new ProgramProcess(t, SKARAB, [name, '--bootstrap-server', bootstrapServers, '--listen-addr', host]);
  const url = `http://${host}`;
  const isReady = () =>
    fetch(`${url}/readyz`).then(
      ({ ok }) => ok,
      () => false,
    );
  await service.until(isReady, `${name} is ready`, 300_000);
  return url;
}

async function post(url: string, body = ''): Promise<string> {
  const response = await fetch(url, { method: 'POST', body });
  const text = await response.text();
  assert.ok(response.ok, text);
  return text;
}

export const SERVICE_CHECKS: Readonly<Record<string, Check>> = {
  async 'Schema Registry'({ t, bootstrapServers, kafka, topic }) {
    const url = await startService(t, 'schema-registry', bootstrapServers);
    const schema = { type: 'record', name: 'Order', fields: [{ name: 'product', type: 'string' }] };
    const serde = () => avro<{ product: string }>({ registry: new SchemaRegistry({ url }), schema });
    await using producer = kafka.producer({ value: serde() });
    await producer.send({ topic, value: { product: 'tea' } });
    await using consumer = kafka.consumer({ value: serde() });
    consumer.assign([{ topic, partition: 0, offset: 1 }]);
    assert.equal((await take(consumer, 1))[0]?.product, 'tea');
  },

  async Gateway({ t, bootstrapServers, topic }) {
    const records = `${await startService(t, 'gateway', bootstrapServers)}/v1/topics/${topic}/records`;
    await post(records, 'second');
    const { body } = await fetch(`${records}?from=earliest`);
    let events = '';
    for await (const chunk of body!.pipeThrough(new TextDecoderStream())) {
      events += chunk;
      if (events.includes('second')) return;
    }
    assert.fail(events);
  },

  async 'Gateway queues'({ t, bootstrapServers, topic }) {
    const acquire = `${await startService(t, 'gateway', bootstrapServers)}/v1/topics/${topic}/queues/${topic}/acquire?wait=5`;
    await until(async () => (await post(acquire)).includes('first'), 'a record of the queue');
  },

  async Connect({ t, bootstrapServers }) {
    const directory = await scratchDirectory(t);
    const [input, output] = [join(directory, 'in'), join(directory, 'out')];
    writeFileSync(input, 'line\n');
    const properties = { 'value.converter': STRINGS, 'file.connectors.directory': directory };
    const worker = await startWorkerProcess(skarab, { ...workerProperties(bootstrapServers), ...properties });
    t.after(() => worker.stop());
    await worker.rest.run('in', { 'connector.class': 'FileStreamSource', file: input, topic: 'lines' });
    await worker.rest.run('out', { 'connector.class': 'FileStreamSink', file: output, topics: 'lines' });
    await until(() => existsSync(output) && readFileSync(output, 'utf8') === 'line\n', 'the copy of the file');
  },

  async Replicator({ t, bootstrapServers, kafka, topic }) {
    await using ours = await startBroker({ topics: ['back'] });
    await ours.produce('back', 'second');
    const file = join(await scratchDirectory(t), 'mm2.properties');
    const flows = `clusters=A,B
      A.bootstrap.servers=${bootstrapServers}
      B.bootstrap.servers=${ours.bootstrapServers}
      A->B.enabled=true
      A->B.topics=${topic}
      B->A.enabled=true
      B->A.topics=back`;
    writeFileSync(file, flows);
    const replicator = new ProgramProcess(t, SKARAB, ['replicate', file]);

    const copies = [
      [new Kafka({ bootstrapServers: ours.bootstrapServers }), `A.${topic}`, 'first'],
      [kafka, 'B.back', 'second'],
    ] as const;
    for (const [cluster, copy, value] of copies) {
      await using admin = cluster.admin();
      const exists = async () => (await admin.listTopics()).some(({ name }) => name === copy);
      await replicator.until(exists, `${copy} exists`, 300_000);
      assert.deepEqual(await readValues(cluster, copy, 1), [value]);
    }
    await replicator.kill();
  },

  async Rebalancer({ bootstrapServers }) {
    const { code, stdout, stderr } = await runProgram(
      SKARAB,
      ['rebalance', '--bootstrap-server', bootstrapServers, '--json', '--set', 'disk.capacity.threshold=1'],
      {},
    );
    assert.equal(code, 0, stderr);
    assert.deepEqual(JSON.parse(stdout).moves, []);
  },

  async Console({ t, bootstrapServers, topic }) {
    const visitor = new Visitor({ url: await startService(t, 'console', bootstrapServers) });
    for (const check of ['brokers', 'quorum', 'partitions', 'transactions', 'visibility'])
      await visitor.until<{ problems: unknown[] }>(`health/${check}`, ({ problems }) => assert.deepEqual(problems, []));
    for (const page of ['health/disks', 'health/groups', 'brokers', 'topics', 'groups']) await visitor.get(page);
    assert.equal((await visitor.search(topic, { text: 'first' })).matched, 1);
  },

  async Tools({ bootstrapServers, topic }) {
    for (const call of TOOL_CALLS) {
      const [name, ...args] = call.replaceAll('TOPIC', topic).split(' ');
      const { code, stdout, stderr } = await runProgram(
        skarab.bin(name!),
        ['--bootstrap-server', bootstrapServers, ...args],
        {},
      );
      assert.equal(code, 0, `${call}\n${stdout}${stderr}`);
      // Some of Kafka's tools report a failure with the exit code 0.
      assert.doesNotMatch(stdout + stderr, /^Error|\wException/m, call);
    }
  },
};
