import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { isUuid, StorageError } from '@skarab/base';
import { runProgram } from '@skarab/command-line/testing';
import { FakeServer } from '../../test/fake-node.ts';
import { skarab } from '../skarab.ts';
import { brokerCommand } from './broker-command.ts';
import { devCommand } from './dev-command.ts';
import { formatCommand } from './format-command.ts';

function setUp(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'commands-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const server = new FakeServer();
  const { loadFormatter, loadStartNode } = server;
  const commands = [
    devCommand(loadFormatter, loadStartNode),
    brokerCommand(loadFormatter, loadStartNode),
    formatCommand(loadFormatter),
  ];
  const program = skarab(commands, '1.2.3');
  const run = (args: readonly string[], env: Record<string, string> = {}) =>
    runProgram(program, args, { env, endRequested: Promise.resolve('SIGTERM') });
  return { directory, server, run, logDir: join(directory, 'data') };
}

test('prints help, the version, and errors with a hint', async (t) => {
  const { run } = setUp(t);
  assert.match((await run([])).stdout, /^skarab — .*\n\nUsage: skarab COMMAND/);
  assert.match(
    (await run(['broker', '--help'])).stdout,
    /^skarab broker — run one node\n\nUsage: skarab broker --log-dir DIR/,
  );
  assert.deepEqual(await run(['help', 'dev']), await run(['dev', '-h']));
  assert.deepEqual(await run(['--version']), { code: 0, stdout: '1.2.3\n', stderr: '' });
  assert.deepEqual(await run(['brokr']), {
    code: 2,
    stdout: '',
    stderr: "skarab: unknown command 'brokr'; did you mean: skarab broker?\n",
  });

  assert.deepEqual(await run(['broker', '--log-level', 'loud']), {
    code: 2,
    stdout: '',
    stderr:
      "skarab broker: invalid value 'loud' for --log-level; expected debug, info, warn or error\nsee: skarab broker --help\n",
  });
  assert.deepEqual(await run(['broker', '--set', 'num.partitions=none']), {
    code: 1,
    stdout: '',
    stderr: 'skarab broker: Invalid value none for configuration num.partitions: Not a number of type INT\n',
  });
});

test('broker formats its log directory only if --cluster-id is given', async (t) => {
  const { server, run, logDir } = setUp(t);
  const refused = await run(['broker', '--log-dir', logDir]);
  assert.deepEqual(refused, {
    code: 1,
    stdout: '',
    stderr: `skarab broker: log directory ${logDir} is not formatted. If this node has run before, do not format it: mount its disk. For a new node, pass --cluster-id, or first run skarab format with the same --config or --log-dir.\n`,
  });

  const args = ['--cluster-id', '5L6g3nShT-eMCtK--X86sw', '--broker-id', '3', '--listen-addr', '127.0.0.1:19092'];
  const first = await run([
    'broker',
    '--log-dir',
    logDir,
    ...args,
    '--log-format',
    'kafka',
    '--metrics-addr',
    '127.0.0.1:9404',
  ]);
  assert.equal(first.code, 0);
  assert.match(
    first.stdout,
    /\] INFO \[KafkaRaftServer nodeId=3\] Kafka Server started \(kafka\.server\.KafkaRaftServer\)\n/,
  );
  assert.match(first.stdout, /Terminating process due to signal SIGTERM/);

  const clusterId = args[args.indexOf('--cluster-id') + 1] ?? '';
  assert.deepEqual(await run(['broker'], { SKARAB_LOG_DIR: logDir, SKARAB_CLUSTER_ID: 'other' }), {
    code: 1,
    stdout: '',
    stderr: `skarab broker: log directory ${logDir} belongs to cluster ${clusterId}, not other; omit --cluster-id or choose another --log-dir\n`,
  });
  assert.deepEqual(await run(['format', '--log-dir', logDir]), {
    code: 1,
    stdout: '',
    stderr: `skarab format: log directory ${logDir} is already formatted for cluster ${clusterId}; pass --ignore-formatted to skip it\n`,
  });

  await run(['broker'], {
    SKARAB_LOG_DIR: logDir,
    SKARAB_CLUSTER_ID: clusterId,
    SKARAB_LISTEN_ADDR: '127.0.0.1:19092',
  });
  assert.equal(server.stopped, 2);

  assert.deepEqual(
    server.started.map((config) => [config.nodeId, config.logDirs, config.listeners.broker[0]?.port]),
    [
      [3, [logDir], 19092],
      [1, [logDir], 19092],
    ],
  );
  assert.deepEqual(
    server.options.map(({ observability }) => observability),
    [{ host: '127.0.0.1', port: 9404 }, undefined],
  );
  assert.equal(server.formatted.length, 1);

  const { initialControllers, ...request } = server.formatted[0]!;
  assert.deepEqual(request, {
    directories: [logDir],
    metadataLogDir: logDir,
    nodeId: 3,
    clusterId: '5L6g3nShT-eMCtK--X86sw',
    controllerListenerName: 'CONTROLLER',
    hasDynamicQuorum: true,
    ignoreFormatted: true,
    isController: true,
    featureLevels: new Map(),
    unstableFeatureVersionsEnabled: false,
  });
  assert.deepEqual(
    initialControllers?.map(({ directoryId, ...rest }) => ({ ...rest, isId: isUuid(directoryId) })),
    [{ id: 3, host: '127.0.0.1', port: 19093, isId: true }],
  );
});

test('exits with code 1 and logs the error when a node cannot start or fails', async (t) => {
  const { server, logDir } = setUp(t);
  const program = brokerCommand(server.loadFormatter, server.loadStartNode).run;
  const run = () => runProgram(program, ['--log-dir', logDir, '--cluster-id', 'c', '--log-format', 'kafka']);
  server.startError = new StorageError('/x', 'EACCES', 'no access');
  const refused = await run();
  assert.equal(refused.code, 1);
  assert.match(refused.stdout, /ERROR Exiting Kafka due to fatal exception during startup\. .*\n.*no access/);
  server.startError = undefined;
  server.ended = Promise.reject(new Error('all log directories have failed'));
  const failed = await run();
  assert.equal(failed.code, 1);
  assert.match(failed.stdout, /ERROR Exiting Kafka due to a fatal error\..*\n.*all log directories have failed/);
  assert.equal(server.stopped, 0, 'a failed node is not shut down cleanly, because that may take long');
});

test('warns about configurations that have no effect or are unknown', async (t) => {
  const { directory, server, run, logDir } = setUp(t);
  const file = join(directory, 'server.properties');
  writeFileSync(file, `log.dirs=${logDir}\nbackground.threads=4\nno.such.thing=1\n`);
  const { stdout } = await run(['broker', '--config', file, '--cluster-id', 'c', '--log-format', 'kafka']);
  assert.deepEqual(server.started[0]?.logDirs, [logDir]);
  assert.match(stdout, /WARN .*background\.threads has no effect/);
  assert.match(stdout, /WARN .*no\.such\.thing is not a known configuration/);
});

test('dev --temporary prints a welcome and deletes its log directory on exit', async (t) => {
  const { server, run } = setUp(t);
  const { code, stdout } = await run(['dev', '--temporary']);
  assert.equal(code, 0);
  assert.match(
    stdout,
    /^\nSkarab is running at 127\.0\.0\.1:9092\. Records are deleted on exit\. Press Ctrl-C to stop\.\n/,
  );
  const [config] = server.started;
  assert.equal(config?.get('group.initial.rebalance.delay.ms'), 0);
  assert.equal(existsSync(config?.logDirs[0] ?? ''), false);
});

/**
 * Returns the arguments of a command that exits with `code` if it finds the address of the fake node in its
 * environment.
 */
function childThatExits(code: string): string[] {
  const expected =
    "process.env.KAFKA_BROKERS === '127.0.0.1:9092' && process.env.KAFKA_BOOTSTRAP_SERVERS === '127.0.0.1:9092'";
  return ['--', process.execPath, '-e', `process.exitCode = ${expected} ? ${code} : 99`, '--', '--help'];
}

test('dev creates topics, produces messages, runs the command and returns its exit code', async (t) => {
  const { directory, server } = setUp(t);
  const seeds = join(directory, 'seeds.jsonl');
  writeFileSync(seeds, '{"topic":"orders","value":1}\n{"topic":"events","value":"x"}\n');
  const program = devCommand(server.loadFormatter, server.loadStartNode).run;
  const args = ['--topic', 'orders:3', '--topic', 'a', '--seed', seeds, ...childThatExits('7')];
  assert.deepEqual(await runProgram(program, args), { code: 7, stdout: '', stderr: '' });
  assert.deepEqual(server.calls, [
    'create orders:3',
    'create a:-1',
    'create events:-1',
    'produce orders {"value":1}',
    'produce events {"value":"x"}',
  ]);
  const [config] = server.started;
  assert.equal(config?.listeners.broker[0]?.port, 0);
  assert.equal(existsSync(config?.logDirs[0] ?? ''), false);
  assert.equal(server.stopped, 1);
});

test('dev reports what it cannot do in one sentence', async (t) => {
  const { directory, server } = setUp(t);
  const program = devCommand(server.loadFormatter, server.loadStartNode).run;
  const run = (...args: readonly string[]) => runProgram(program, [...args, ...childThatExits('0')]);
  const seeds = join(directory, 'seeds.jsonl');
  writeFileSync(seeds, '{"topic":"orders"}');
  await assert.rejects(run('--seed', seeds), { message: /seeds\.jsonl:1: a message needs a value/ });
  await assert.rejects(run('--topic', 'orders:x'), { message: /invalid value 'orders:x' for --topic/ });
  assert.equal(server.started.length, 0);
  const missing = await runProgram(program, ['--', join(directory, 'missing')]);
  assert.deepEqual([missing.code, missing.stdout], [1, '']);
  assert.match(missing.stderr, /^skarab dev: cannot run '.*missing': .*ENOENT\n$/);
  server.startError = new StorageError('/x', 'EACCES', 'no access');
  assert.deepEqual(await run(), { code: 1, stdout: '', stderr: 'skarab dev: no access\n' });
});

test('format writes the requested quorum and feature levels', async (t) => {
  const { server, run, logDir } = setUp(t);
  const alone = await run([
    'format',
    '--log-dir',
    logDir,
    '--node-id',
    '7',
    '--controller-listener',
    'CONTROLLER://c:9',
    '--standalone',
  ]);
  assert.deepEqual(alone, { code: 0, stdout: `Formatting ${logDir}\n`, stderr: '' });

  const controllers = '0@a:1:JEXY6aqzQY-32P5TStzaFg,1@[::1]:2:MvDxzVmcRsaTz33bUuRU6A';
  await run([
    'format',
    '--log-dir',
    `${logDir}2`,
    '-t',
    'c',
    '--initial-controllers',
    controllers,
    '-f',
    'group.version=0',
    '--release-version',
    '4.2',
  ]);
  await run(['format', '--log-dir', `${logDir}3`, '--no-initial-controllers']);

  assert.deepEqual(
    server.formatted.map(({ nodeId, initialControllers, featureLevels, releaseVersion, ignoreFormatted }) => ({
      nodeId,
      hosts: initialControllers?.map(({ id, host, port }) => `${id} ${host} ${port}`),
      features: [...featureLevels],
      releaseVersion,
      ignoreFormatted,
    })),
    [
      { nodeId: 7, hosts: ['7 c 9'], features: [], releaseVersion: undefined, ignoreFormatted: false },
      {
        nodeId: 1,
        hosts: ['0 a 1', '1 ::1 2'],
        features: [['group.version', 0]],
        releaseVersion: '4.2',
        ignoreFormatted: false,
      },
      { nodeId: 1, hosts: undefined, features: [], releaseVersion: undefined, ignoreFormatted: false },
    ],
  );

  const wrong = await run(['format', '--log-dir', `${logDir}4`, '--initial-controllers', '0@a:1']);
  assert.deepEqual(wrong, {
    code: 1,
    stdout: '',
    stderr: "skarab format: invalid controller '0@a:1'; expected id@host:port:directoryId\n",
  });
});
