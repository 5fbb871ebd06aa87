/** Workers as processes, with plugins from `plugin.path`. */
import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import { startBroker } from '@skarab/testing';
import {
  startWorkerProcess,
  type WorkerProcess,
  workerProperties,
} from '../../../../tests/harness/connect/worker-process.ts';
import { runProgram } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { until } from './workers.ts';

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

async function start(t: TestContext, group: string, more: Record<string, string>): Promise<WorkerProcess> {
  const properties = {
    ...workerProperties(broker.bootstrapServers, group),
    'value.converter': 'StringConverter',
    'heartbeat.interval.ms': '200',
  };
  const worker = await startWorkerProcess({ bin: (name) => bin(`${name}.sh`) }, { ...properties, ...more });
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
    await until(t, async () => trace.test((await rest.call('GET', '/connectors/u/status')).tasks[0]?.trace));
  }
  assert.match(worker.log(), /has not stopped within task.shutdown.graceful.timeout.ms/);
  await rest.call('PATCH', '/connectors/u/config', { misdeed: 'none', transforms: 's', 'transforms.s.type': 'Shout' });
  await broker.waitForMessages('unruly', ({ value }) => value === 'NONE', { timeoutMs: 120_000 });
  await until(t, async () =>
    (await (await fetch(`${rest.url}/connectors/u/offsets`)).text()).includes(String(2n ** 60n)),
  );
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
