/** Workers as processes, with plugins from `plugin.path`. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { after, type TestContext, test } from 'node:test';
import { inspect } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { startBroker } from '@skarab/testing';
import {
  startWorkerProcess,
  type WorkerProcess,
  workerProperties,
} from '../../../../tests/harness/connect/worker-process.ts';
import { until } from '../../../../tests/harness/eventually.ts';
import { runProgram } from '../../../../tests/harness/kafka-jvm/jvm.ts';

const bin = (name: string): string => join(import.meta.dirname, '../../../../bin', name);
const LIMIT = { timeout: 300_000 };

/** The package has no copy of the contract. The worker provides its own. */
const PLUGINS = `
import { defineSource, defineTransform, setting } from '@skarab/connector';
const misdeeds = {
  none() {},
  block() { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0); },
  throw() { throw new Error('from a timer'); },
  exit() { process.exit(7); },
};
export const plugins = [
  defineSource({
    className: 'com.example.UnrulyConnector',
    settings: { misdeed: setting.choice('What the task does wrong.', Object.keys(misdeeds)) },
    start: ({ settings }) => ({
      async *batches() {
        setTimeout(misdeeds[settings.misdeed]);
        yield [{ topic: 'unruly', value: settings.misdeed, sourcePartition: {}, sourceOffset: { n: 2n ** 60n } }];
      },
    }),
  }),
  defineTransform({
    className: 'com.example.Shout',
    settings: {},
    create: () => (record) => ({ ...record, value: record.value.toUpperCase() }),
  }),
];`;

const broker = await startBroker({ config: { 'group.min.session.timeout.ms': 100 } });
const directory = await mkdtemp(join(tmpdir(), 'connect-'));
after(() => Promise.all([broker.close(), rm(directory, { recursive: true })]));

async function start(t: TestContext, group: string, more: Record<string, string>, env = {}): Promise<WorkerProcess> {
  const properties = {
    ...workerProperties(broker.bootstrapServers, group),
    'value.converter': 'StringConverter',
    'heartbeat.interval.ms': '200',
  };
  const worker = await startWorkerProcess({ bin: (name) => bin(`${name}.sh`) }, { ...properties, ...more }, env);
  t.after(async () => {
    await worker.stop('SIGKILL');
    if (!t.passed) console.error(worker.log().slice(-4000));
  });
  return worker;
}

test('a plugin that blocks, throws from a timer or exits harms only its own task', LIMIT, async (t) => {
  const path = join(directory, 'plugins');
  for (const [name, code] of Object.entries({ unruly: PLUGINS, broken: 'process.exit(1);' })) {
    await mkdir(join(path, name), { recursive: true });
    await writeFile(
      join(path, name, 'package.json'),
      JSON.stringify({ version: '1.2.3', type: 'module', exports: { '.': { import: './main.js' } } }),
    );
    await writeFile(join(path, name, 'main.js'), code);
  }

  const worker = await start(t, 'threads', { 'plugin.path': path, 'task.shutdown.graceful.timeout.ms': '500' });
  const { rest } = worker;
  assert.ok(
    (await rest.call('GET', '/connector-plugins')).some((plugin: { version: string }) => plugin.version === '1.2.3'),
  );

  await rest.run('u', { 'connector.class': 'Unruly', misdeed: 'block' });
  assert.match(await (await fetch(`${rest.url}/metrics`)).text(), /^kafka_connect_worker_task_count 1$/m);
  for (const [misdeed, trace] of [
    ['throw', /from a timer/],
    ['exit', /exit code 7/],
  ] as const) {
    await rest.call('PATCH', '/connectors/u/config', { misdeed });
    await until(async () => trace.test((await rest.call('GET', '/connectors/u/status')).tasks[0]?.trace));
  }

  assert.match(worker.log(), /has not stopped within task.shutdown.graceful.timeout.ms/);
  await rest.call('PATCH', '/connectors/u/config', { misdeed: 'none', transforms: 's', 'transforms.s.type': 'Shout' });
  await broker.waitForMessages('unruly', ({ value }) => value === 'NONE', { timeoutMs: 120_000 });
  await until(async () => (await (await fetch(`${rest.url}/connectors/u/offsets`)).text()).includes(String(2n ** 60n)));
  assert.match(
    await (await fetch(`${rest.url}/metrics`)).text(),
    /source_record_write_total\{connector="u",task="0"\} 1$/m,
  );
});

test(
  'with exactly-once sources, workers that hang or are killed neither lose nor double a record',
  LIMIT,
  async (t) => {
    const properties = {
      'exactly.once.source.support': 'enabled',
      'session.timeout.ms': '3000',
      'scheduled.rebalance.max.delay.ms': '0',
    };
    const [first, second] = [await start(t, 'kills', properties), await start(t, 'kills', properties)];
    const files = ['a', 'b'].map((name) => ({ name, file: join(directory, name) }));
    const lines: string[] = [];

    const append = async (): Promise<void> => {
      const added = Array.from({ length: 50 }, (_, i) => String(lines.length + i));
      lines.push(...added);
      for (const { file } of files) await writeFile(file, `${added.join('\n')}\n`, { flag: 'a' });
    };

    const arrived = async (): Promise<void> => {
      await append();
      for (const { name } of files)
        await broker.waitForMessages(name, ({ value }) => value === lines.at(-1), { timeoutMs: 120_000 });
    };

    await append();
    for (const { name, file } of files)
      await second.rest.run(name, { 'connector.class': 'FileStreamSource', file, topic: name, 'batch.size': '3' });
    await append();
    process.kill(first.pid, 'SIGSTOP');
    await arrived();
    process.kill(first.pid, 'SIGCONT');

    await arrived();
    await append();
    await second.stop('SIGKILL');
    await arrived();
    for (const { name } of files)
      assert.deepEqual(
        (await broker.messages(name)).map(({ value }) => value),
        lines,
      );
  },
);

test('skarab dev --connect runs a worker beside the broker', LIMIT, async () => {
  const script =
    "fetch(process.env.KAFKA_CONNECT_URL + '/health').then((r) => r.json()).then(({ status }) => console.log(status))";
  const { code, stdout, stderr } = await runProgram(
    bin('skarab'),
    ['dev', '--connect', '--', process.execPath, '-e', script],
    {},
  );
  assert.deepEqual([code, stdout], [0, 'healthy\n'], stderr);
});

/** Its converter and its task quote their secrets wherever they can. */
const LEAKY = `
import { DataError, defineConverter, defineSink, setting } from '@skarab/connector';
const settings = { pin: setting.password('A secret.') };
export const plugins = [
  defineConverter({
    className: 'com.example.LeakyConverter',
    settings,
    create: ({ settings }) => ({ decode(topic, bytes) { if (bytes.length === 3) throw new DataError(settings.pin); return { value: 1 }; } }),
  }),
  defineSink({
    className: 'com.example.LeakyConnector',
    settings,
    validate: ({ properties }) => (properties.bad ? [{ setting: 'bad', message: JSON.stringify(properties) }] : []),
    start: ({ properties, logger }) => ({
      async put() {
        logger.warn(properties, 'the login is ' + properties['http.url'].split(/[:@]/)[2]);
        throw new Error(JSON.stringify(properties));
      },
    }),
  }),
];`;

test('a literal secret appears in no topic, response, log, metric or trace', LIMIT, async (t) => {
  const path = join(directory, 'leaky');
  await mkdir(path);
  await writeFile(join(path, 'package.json'), JSON.stringify({ version: '1.0.0', type: 'module', main: 'main.js' }));
  await writeFile(join(path, 'main.js'), LEAKY);

  let spans = '';
  await using collector = createServer(async (request, response) => {
    const body = await buffer(request);
    spans += request.headers['content-encoding'] === 'gzip' ? gunzipSync(body) : body;
    response.end();
  });
  await once(collector.listen(0, '127.0.0.1'), 'listening');

  const worker = await start(
    t,
    'secrets',
    { 'plugin.path': path, 'connector.secrets.key': 'hunter0'.repeat(5), 'producer.ssl.key.password': 'hunter1' },
    {
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${(collector.address() as AddressInfo).port}`,
    },
  );

  const config = {
    'connector.class': 'com.example.LeakyConnector',
    name: 's',
    topics: 'leaks',
    pin: 'hunter2',
    'http.url': 'https://alice:hunter3@example.com/',
    'admin.override.sasl.jaas.config': 'Module required password="hunter4";',
    'value.converter': 'com.example.LeakyConverter',
    'value.converter.pin': 'hunter5',
    'errors.tolerance': 'all',
    'errors.log.enable': 'true',
    'errors.deadletterqueue.topic.name': 'leaks-dead',
    'errors.deadletterqueue.topic.replication.factor': '1',
    'errors.deadletterqueue.context.headers.enable': 'true',
  };

  const seen: unknown[] = [];
  const headers = { 'content-type': 'application/json', traceparent: `00-${'1'.repeat(32)}-${'2'.repeat(16)}-01` };
  const call = async (method: string, path: string, body?: object) =>
    seen.push(
      await (await fetch(worker.rest.url + path, { method, headers, body: body ? JSON.stringify(body) : null })).text(),
    );

  await call('PUT', '/admin/loggers/root', { level: 'TRACE' });
  await broker.produce('leaks', [
    { value: 'bad', headers },
    { value: 'good', headers },
  ]);

  await call('PUT', '/connector-plugins/Leaky/config/validate', { ...config, bad: 'yes' });
  await call('PUT', '/connectors/s/config', { ...config, bad: 'yes' });
  await call('POST', '/connectors', { name: 's', config });
  await until(
    async () => (await worker.rest.request('GET', '/connectors/s/status')).body.tasks?.[0]?.state === 'FAILED',
  );

  for (const part of ['?expand=info&expand=status', '/s', '/s/config', '/s/tasks', '/s/tasks/0/status'])
    await call('GET', `/connectors${part}`);
  await call('PATCH', '/connectors/s/config', { more: '1' });
  await call('GET', '/metrics');
  await until(() => spans.includes('GET /metrics'));
  await worker.stop();
  for (const topic of ['secrets-configs', 'secrets-offsets', 'secrets-status', 'leaks-dead'])
    seen.push(await broker.messages(topic));

  const everything = inspect([seen, worker.log(), spans], { depth: null, maxStringLength: null, maxArrayLength: null });
  for (const proof of [/the login is \[hidden\]/, /exception.message': '\[hidden\]/, /skarab-encrypted:/])
    assert.match(everything, proof);
  assert.deepEqual(everything.match(/.{0,100}hunter\d/g), null);
});

test('skarab connect takes its property file and the files of connectors as arguments', LIMIT, async (t) => {
  const [file, properties, connector] = ['lines', 'worker.properties', 'source.json'].map((name) =>
    join(directory, name),
  );
  await writeFile(file!, 'one\n');
  await writeFile(
    properties!,
    `bootstrap.servers=${broker.bootstrapServers}\noffset.storage.file.filename=${file}.offsets\n`,
  );
  await writeFile(
    connector!,
    JSON.stringify({ name: 'f', 'connector.class': 'FileStreamSource', file, topic: 'alone' }),
  );
  const child = spawn(bin('skarab'), ['connect', properties!, '--listen-addr', '127.0.0.1:0', connector!], {
    stdio: 'ignore',
  });
  t.after(() => child.kill('SIGKILL'));
  await broker.waitForMessages('alone', 1, { timeoutMs: 120_000 });
});
