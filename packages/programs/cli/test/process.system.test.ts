/** Runs the programs as processes: starts them with the scripts in bin/ and stops them with signals. */
// Needs bash, because it runs the scripts in bin/.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { assertFasterThan } from '../../../../tests/harness/time-limits.ts';

const bin = join(dirname(fileURLToPath(import.meta.url)), '../../../..', 'bin');

/**
 * Starts a script and waits for `ready` in its output. `end` sends a signal and resolves with the exit code. If
 * `isHungUp`, each output before `ready` is followed by SIGHUP.
 */
async function start(
  t: TestContext,
  script: string,
  args: readonly string[],
  ready: RegExp,
  {
    cwd,
    env = {},
    isHungUp = false,
  }: { readonly cwd?: string; readonly env?: Readonly<Record<string, string>>; readonly isHungUp?: boolean } = {},
) {
  const child = spawn(join(bin, script), args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, ...env },
    ...(cwd !== undefined && { cwd }),
  });
  t.after(() => child.kill('SIGKILL'));
  const closed = once(child, 'close') as Promise<[number | null]>;
  let output = '';

  await new Promise<void>((resolve, reject) => {
    const onData = (chunk: Buffer): void => {
      output += chunk.toString();
      if (ready.test(output)) resolve();
      else if (isHungUp) child.kill('SIGHUP');
    };
    child.stdout.on('data', onData);
    child.stderr.on('data', onData);
    child.once('close', () => reject(new Error(`exited before it was ready:\n${output}`)));
  });

  const end = async (signal: NodeJS.Signals): Promise<number | null> => {
    child.kill(signal);
    return (await closed)[0];
  };
  return { output: () => output, end };
}

test('dev serves on a free port and shuts down cleanly on SIGINT', async (t) => {
  const dev = await start(t, 'skarab', ['dev', '--temporary', '--listen-addr', '127.0.0.1:0'], /To run your tests/);
  const port = Number(/running at 127\.0\.0\.1:(\d+)\. /.exec(dev.output())?.[1]);
  assert.ok(port > 0, dev.output());
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  socket.destroy();
  const session = await fetch(`${/The console is at (\S+)\.\n/.exec(dev.output())?.[1]}/api/session`);
  assert.match(await session.text(), /"isReadOnly":false/);
  assert.equal(await dev.end('SIGINT'), 0);
  assert.doesNotMatch(dev.output(), /Warning|ERROR/);
});

test('the commands that npm start prints run when pasted', async (t) => {
  const env = { npm_package_name: 'skarab-workspace' };
  const dev = await start(t, 'skarab', ['dev', '--temporary', '--listen-addr', '127.0.0.1:0'], /To run your tests/, {
    env,
  });
  const commands = dev
    .output()
    .split('\n')
    .filter((line) => line.startsWith('  '))
    .join('\n');
  const child = spawn('sh', ['-c', commands], { cwd: dirname(bin), stdio: ['ignore', 'pipe', 'ignore'] });
  t.after(() => child.kill('SIGKILL'));
  assert.equal(await text(child.stdout), 'Hello, Kafka!\n');
  assert.equal(await dev.end('SIGINT'), 0);
});

test('a second dev says where the first one runs, and a busy port has an alternative', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'process-'));
  t.after(() => rm(directory, { recursive: true }));
  const args = ['dev', '--log-dir', join(directory, 'data'), '--listen-addr'];
  const first = await start(t, 'skarab', [...args, '127.0.0.1:0'], /To run your tests/);
  const address = /running at (127\.0\.0\.1:\d+)/.exec(first.output())![1]!;
  const second = start(t, 'skarab', [...args, '127.0.0.1:0'], /never/);
  await assert.rejects(
    second,
    new RegExp(`skarab dev: Skarab already runs at ${address} with its records in .*/data;`),
  );

  const third = start(t, 'skarab', ['dev', '--temporary', '--listen-addr', address], /never/);
  await assert.rejects(third, new RegExp(`skarab dev: Skarab already runs at ${address} `));
  assert.equal(await first.end('SIGTERM'), 0);

  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const busy = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const fourth = start(t, 'skarab', ['dev', '--temporary', '--listen-addr', busy], /never/);
  await assert.rejects(fourth, new RegExp(`cannot listen on ${busy} .*, for example: skarab dev --listen-addr`));
});

test('dev runs a command with seeded topics, and passes signals on', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'process-'));
  t.after(() => rm(directory, { recursive: true }));
  const seeds = join(directory, 'seeds.jsonl');
  await writeFile(
    seeds,
    '{"topic":"orders","key":"a","value":{"id":1}}\n{"topic":"orders","value":"two","partition":2}\n',
  );

  const program = `
    import { Kafka } from 'kafkajs';
    process.on('SIGTERM', () => process.exit(5));
    const admin = new Kafka({ brokers: [process.env.KAFKA_BROKERS] }).admin();
    await admin.connect();
    const ends = await admin.fetchTopicOffsets('orders');
    await admin.disconnect();
    const subjects = await (await fetch(process.env.SCHEMA_REGISTRY_URL + '/subjects')).text();
    const topics = await (await fetch(process.env.KAFKA_REST_URL + '/topics')).text();
    console.log('ends', ends.map(({ partition, high }) => partition + ':' + high).join(' '), subjects, topics);
    setInterval(() => {}, 1000);`;

  const command = ['--', process.execPath, '--input-type=module', '-e', program];
  const args = ['dev', '--topic', 'orders:3', '--seed', seeds, '--schema-registry', '--gateway', ...command];
  const dev = await start(t, 'skarab', args, /ends .*/, { cwd: bin });
  assert.match(dev.output(), /ends 0:0 1:1 2:1 \[\] \[.*"orders"\]\n/);
  assert.equal(await dev.end('SIGTERM'), 5);

  await writeFile(seeds, '{"topic":"orders","value":"x"}\n{"topic":"orders","value":"x","partition":9}\n');
  const failed = start(t, 'skarab', ['dev', '--seed', seeds, '--', process.execPath, '-v'], /never/);
  await assert.rejects(failed, /seeds\.jsonl:2: topic 'orders' has no partition 9/);
});

test('broker formats its log directory and starts again on it', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'process-'));
  t.after(() => rm(directory, { recursive: true }));
  const args = ['broker', '--log-dir', join(directory, 'data'), '--listen-addr', '127.0.0.1:0', '--log-format', 'json'];
  const started = /"message":"\[KafkaRaftServer nodeId=1\] Kafka Server started"/;
  const first = await start(t, 'skarab', [...args, '--cluster-id', '5L6g3nShT-eMCtK--X86sw'], started, {
    cwd: directory,
  });
  assert.equal(await first.end('SIGTERM'), 0);
  for (const line of first.output().trim().split('\n')) JSON.parse(line);
  const second = await start(t, 'skarab', args, started, { cwd: directory });
  assert.equal(await second.end('SIGTERM'), 0);
  assert.match(second.output(), /Kafka Server stopped/);
});

test('a broker without controllers survives SIGHUP during its start, and stops on SIGTERM', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'process-'));
  t.after(() => rm(directory, { recursive: true }));
  const file = join(directory, 'server.properties');

  const properties = [
    'process.roles=broker',
    'node.id=2',
    'listeners=PLAINTEXT://127.0.0.1:0',
    'controller.listener.names=CONTROLLER',
    'controller.quorum.bootstrap.servers=127.0.0.1:1',
    `log.dirs=${join(directory, 'data')}`,
  ];
  await writeFile(file, properties.join('\n'));
  const formatted = spawn(join(bin, 'kafka-storage.sh'), ['format', '-t', '5L6g3nShT-eMCtK--X86sw', '-c', file]);
  assert.deepEqual(await once(formatted, 'exit'), [0, null]);

  const env = { SKARAB_METRICS_ADDR: '127.0.0.1:0', KAFKA_HEAP_OPTS: '-Xmx1g' };
  const broker = await start(t, 'kafka-server-start.sh', [file], /serving \/metrics/, { env, isHungUp: true });
  const startMs = performance.now();
  assert.equal(await broker.end('SIGTERM'), 0);
  assertFasterThan(5000, performance.now() - startMs, 'the shutdown');
  assert.doesNotMatch(broker.output(), /ERROR/);
});

test('a tool retries while nothing listens, and then reports the error', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'skarab-tool-'));
  t.after(() => rm(directory, { recursive: true }));
  const config = join(directory, 'client.properties');
  await writeFile(config, 'default.api.timeout.ms=1500\n');
  const args = ['--bootstrap-server', '127.0.0.1:1', '--list', '--command-config', config];
  await start(t, 'kafka-topics.sh', args, /Error while executing topic command : .*ECONNREFUSED/);
});

test('the first SIGINT or SIGTERM ends a tool that waits for a broker', async (t) => {
  const args = ['--bootstrap-server', '127.0.0.1:1', '--list'];
  const end = async (signal: NodeJS.Signals) => (await start(t, 'kafka-topics.sh', args, /retrying/)).end(signal);
  assert.deepEqual(await Promise.all([end('SIGINT'), end('SIGTERM')]), [130, 143]);
});
