/** JVM workers and ours in one group, and one after the other on the same offsets. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { startBroker } from '@skarab/testing';
import { startWorkerProcess, type WorkerProcess, workerProperties } from '../../harness/connect/worker-process.ts';
import { until } from '../../harness/eventually.ts';
import { type Distribution, requireKafkaJvm, writeProperties } from '../../harness/kafka-jvm/jvm.ts';
import { freePort } from '../../harness/ports.ts';

const skarab: Distribution = { bin: (name) => join(import.meta.dirname, `../../../bin/${name}.sh`) };
const LIMIT = { timeout: 400_000 };

async function temporaryDirectory(t: TestContext): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'connect-mixed-'));
  t.after(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

const linesOf = (file: string): string[] =>
  existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];

/**
 * Two files that are copied through Kafka. Each has a source and a sink, so that both workers get tasks of both kinds
 * sooner or later.
 */
class Copies {
  readonly names = ['a', 'b'];
  readonly lines: string[] = [];
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  async put({ rest }: WorkerProcess, batchSize: number): Promise<void> {
    for (const name of this.names) {
      const source = {
        'connector.class': 'FileStreamSource',
        file: this.#file(name, 'in'),
        topic: name,
        'batch.size': String(batchSize),
      };
      const sink = { 'connector.class': 'FileStreamSink', file: this.#file(name, 'out'), topics: name };
      await rest.call('PUT', `/connectors/${name}-in/config`, source);
      await rest.call('PUT', `/connectors/${name}-out/config`, {
        ...sink,
        'consumer.override.isolation.level': 'read_committed',
      });
    }

    for (const name of this.names)
      await until(
        async () =>
          (await rest.call('GET', `/connectors/${name}-in/tasks`))[0]?.config['batch.size'] === String(batchSize),
      );
  }

  append(): void {
    this.lines.push(`line ${this.lines.length}`);
    for (const name of this.names) appendFileSync(this.#file(name, 'in'), `${this.lines.at(-1)}\n`);
  }

  /** Waits until exactly these workers run the tasks, and a new line has arrived. */
  async runOn(...workers: WorkerProcess[]): Promise<void> {
    const wanted = workers.map(({ rest }) => new URL(rest.url).host).sort();
    await until(async () => {
      const all: { status: { tasks: { state: string; worker_id: string }[] } }[] = Object.values(
        await workers[0]!.rest.call('GET', '/connectors?expand=status'),
      );
      const owners = all
        .flatMap(({ status }) => status.tasks)
        .flatMap((task) => (task.state === 'RUNNING' ? [task.worker_id] : []));
      return owners.length === 4 && String([...new Set(owners)].sort()) === String(wanted);
    });
    await this.arrive();
  }

  async arrive(): Promise<void> {
    this.append();
    const last = this.lines.at(-1)!;
    await until(() => this.names.every((name) => this.copyOf(name).includes(last)));
  }

  copyOf(name: string): string[] {
    return linesOf(this.#file(name, 'out'));
  }

  #file(name: string, end: string): string {
    return join(this.#directory, `${name}.${end}`);
  }
}

test(
  'a cluster changes from JVM workers to ours and back, with either leading, and copies each line once',
  LIMIT,
  async (t) => {
    const jvm = await requireKafkaJvm(t);
    if (jvm === undefined) return;

    await using broker = await startBroker();
    const properties = {
      ...workerProperties(broker.bootstrapServers),
      'exactly.once.source.support': 'enabled',
      'scheduled.rebalance.max.delay.ms': '500',
      'heartbeat.interval.ms': '500',
      'session.timeout.ms': '30000',
      'task.shutdown.graceful.timeout.ms': '30000',
      'consumer.heartbeat.interval.ms': '500',
    };

    const start = async (distribution: Distribution): Promise<WorkerProcess> => {
      const worker = await startWorkerProcess(distribution, properties);
      t.after(async () => {
        await worker.stop('SIGKILL');
        if (!t.passed) console.error(worker.log().slice(-6000));
      });
      return worker;
    };

    const copies = new Copies(await temporaryDirectory(t));
    copies.append();
    const writer = setInterval(() => copies.append(), 200);
    t.after(() => clearInterval(writer));

    const first = await start(jvm);
    await copies.put(first, 100);
    await copies.runOn(first);
    const ours = await start(skarab);
    await copies.runOn(ours, first);
    // Our worker forwards the changes to the JVM's leader, and sends it signed requests for tasks and fencing.
    await copies.put(ours, 200);
    await copies.runOn(first, ours);
    await first.stop();
    await copies.runOn(ours);

    const second = await start(jvm);
    await copies.runOn(second, ours);
    await copies.put(second, 300);
    await copies.runOn(ours, second);
    for (const name of ['a-in', 'b-in', 'a-out', 'b-out'])
      await second.rest.call('POST', `/connectors/${name}/tasks/0/restart`);

    // Only our worker has this class. The connector fails wherever it cannot run, and the others go on.
    await second.rest.call('GET', '/connectors');
    await ours.rest.call('PUT', '/connectors/only-ours/config', {
      'connector.class': 'HttpSink',
      topics: 'unused',
      'http.url': 'http://127.0.0.1:1/',
    });

    await ours.stop();
    await until(
      async () => (await second.rest.request('GET', '/connectors/only-ours/status')).body.connector?.state === 'FAILED',
    );
    await second.rest.call('DELETE', '/connectors/only-ours');
    clearInterval(writer);
    await copies.runOn(second);

    for (const name of copies.names) {
      const stored = await broker.messages(name, { isolationLevel: 'read_committed' });
      assert.deepEqual(
        stored.map((message) => message.json<{ payload: string }>().payload),
        copies.lines,
      );
      assert.deepEqual([...new Set(copies.copyOf(name))], copies.lines);
    }
  },
);

test("standalone workers take over each other's offsets file", LIMIT, async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;

  await using broker = await startBroker({ topics: ['lines'] });
  const directory = await temporaryDirectory(t);
  const [input, offsets, connector] = ['in', 'offsets', 'source.json'].map((name) => join(directory, name)) as [
    string,
    string,
    string,
  ];

  const file = await writeProperties(join(directory, 'worker.properties'), {
    'bootstrap.servers': broker.bootstrapServers,
    'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'offset.storage.file.filename': offsets,
    'offset.flush.interval.ms': '200',
    'plugin.discovery': 'service_load',
    listeners: `http://127.0.0.1:${await freePort()}`,
  });

  writeFileSync(
    connector,
    JSON.stringify({ name: 'lines', config: { 'connector.class': 'FileStreamSource', file: input, topic: 'lines' } }),
  );

  for (const [i, distribution] of [skarab, jvm, skarab].entries()) {
    appendFileSync(input, `${i}\n`);
    const env = { KAFKA_JVM_PERFORMANCE_OPTS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1', ...process.env };
    const child = spawn(distribution.bin('connect-standalone'), [file, connector], {
      stdio: 'ignore',
      env,
      signal: t.signal,
    });
    child.on('error', () => {});
    await until(() => existsSync(offsets) && readFileSync(offsets).includes(`{"position":${2 * (i + 1)}}`));
    child.kill();
    await once(child, 'close');
  }

  assert.deepEqual(
    (await broker.messages('lines')).map(({ value }) => value),
    ['0', '1', '2'],
  );
});
