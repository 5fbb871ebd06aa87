import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { runProgram } from '@skarab/command-line/testing';
import { FakeServer } from '../../test/fake-node.ts';
import { skarab } from '../skarab.ts';
import { containerCommand } from './container-command.ts';

function setUp(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'container-'));
  t.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'server.properties'), '');
  const server = new FakeServer();
  const program = skarab([containerCommand(server.loadFormatter, server.loadStartNode)], '1.2.3');
  const run = (env: Record<string, string>, ...args: string[]) =>
    runProgram(program, ['container', ...args], {
      env: { SKARAB_SECRETS_DIR: directory, SKARAB_CONFIG: join(directory, 'server.properties'), ...env },
      endRequested: Promise.resolve('SIGTERM'),
    });
  return { directory, server, run };
}

/** The environment of the examples for Apache Kafka's image. */
const compose = {
  KAFKA_NODE_ID: '1',
  KAFKA_PROCESS_ROLES: 'broker,controller',
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL',
  KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka-1:29093',
  KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
  KAFKA_INTER_BROKER_LISTENER_NAME: 'PLAINTEXT',
};

test('the environment overrides the file, --set overrides both, and the first start formats', async (t) => {
  const { directory, server, run } = setUp(t);
  const env = {
    ...compose,
    CLUSTER_ID: 'MkU3OEVBNTcwNTJENDM2Qk',
    KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka-1:19092,SSL://localhost:9093',
    KAFKA_LISTENERS: 'PLAINTEXT://:19092,SSL://:9093,CONTROLLER://:29093',
    KAFKA_LOG_DIRS: join(directory, 'data'),
    KAFKA_SSL_KEYSTORE_FILENAME: 'keystore.p12',
    KAFKA_SSL_KEYSTORE_CREDENTIALS: 'password',
    KAFKA_LOG4J_LOGGERS: 'kafka.server=ERROR',
    KAFKA_HEAP_OPTS: '-Xmx1g',
    PATH: '/bin',
  };
  writeFileSync(join(directory, 'server.properties'), 'num.partitions=3\nlog.retention.hours=5\nnode.id=7');
  writeFileSync(join(directory, 'password'), 'se=cret\n');

  const outcome = await run(env, '--set', 'log.retention.hours=6');
  assert.equal(outcome.stderr, '');
  assert.equal(outcome.code, 0);

  const [config] = server.started;
  assert.deepEqual(
    [
      config?.nodeId,
      config?.get('num.partitions'),
      config?.get('log.retention.hours'),
      config?.get('ssl.keystore.location'),
      config?.get('ssl.keystore.password'),
      config?.unknownNames,
    ],
    [1, 3, 6, join(directory, 'keystore.p12'), 'se=cret', []],
  );

  assert.equal(server.formatted[0]?.clusterId, 'MkU3OEVBNTcwNTJENDM2Qk');
  assert.match(outcome.stdout, /^\[.{23}\] WARN KAFKA_HEAP_OPTS has no effect/);
  assert.doesNotMatch(outcome.stdout, /Server started/, 'kafka.server logs errors only');
  assert.match((await run({ ...env, CLUSTER_ID: 'another' })).stderr, /set CLUSTER_ID=MkU3OEVBNTcwNTJENDM2Qk, or/);
  await run({ ...env, CLUSTER_ID: '' });
  assert.deepEqual([server.formatted.length, server.started.length], [1, 2]);
});

test('without settings, the node has the defaults of the image', async (t) => {
  const { directory, server, run } = setUp(t);
  const outcome = await run({}, '--set', `log.dirs=${directory}/data`);
  assert.equal(outcome.code, 0, outcome.stderr);
  assert.equal(server.formatted[0]?.clusterId, '5L6g3nShT-eMCtK--X86sw');
  const { broker, advertisedBroker } = server.started[0]!.listeners;
  assert.deepEqual([broker[0]?.host, broker[0]?.port, advertisedBroker[0]?.host], [null, 9092, 'localhost']);
});

test('a broker listens on the ports that it advertises', async (t) => {
  const { directory, server, run } = setUp(t);
  mkdirSync(join(directory, 'data'));
  writeFileSync(join(directory, 'data', 'meta.properties'), 'version=1');
  const env = {
    ...compose,
    KAFKA_NODE_ID: '2',
    KAFKA_PROCESS_ROLES: 'broker',
    KAFKA_LOG_DIRS: join(directory, 'data'),
    KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka-1:19092',
  };
  await run(env);
  assert.deepEqual(
    server.started[0]?.listeners.broker.map(({ host, port }) => [host, port]),
    [['0.0.0.0', 19092]],
  );
});

test('errors name the variable', async (t) => {
  const { directory, run } = setUp(t);
  const error = async (env: Record<string, string>) =>
    (await run({ ...compose, KAFKA_LOG_DIRS: join(directory, 'data'), ...env })).stderr.split('\n')[0];
  assert.match(
    (await run({ KAFKA_NUM_PARTITIONS: '3' })).stderr,
    /such as num\.partitions, .* set KAFKA_PROCESS_ROLES/,
  );
  for (const name of ['KAFKA_ZOOKEEPER_CONNECT', 'KAFKA_CFG_ZOOKEEPER_CONNECT'])
    assert.match((await run({ [name]: 'zookeeper:2181' })).stderr, /Kafka 4 does not use ZooKeeper/);
  const dynamic = {
    KAFKA_CONTROLLER_QUORUM_VOTERS: '',
    KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'a:1,b:1',
    KAFKA_LISTENERS: 'PLAINTEXT://:1,CONTROLLER://:2',
  };
  assert.match((await error(dynamic)) ?? '', /such as KAFKA_CONTROLLER_QUORUM_VOTERS=/);
});

test('no node starts if the named configuration is missing', async (t) => {
  const { directory, server, run } = setUp(t);
  const { stderr } = await run({}, '--config', join(directory, 'pod-3.properties'), '--set', `log.dirs=${directory}`);
  assert.match(stderr, /pod-3\.properties does not exist/);
  assert.deepEqual([server.formatted, server.started], [[], []]);
});

test('an unknown log level causes only a warning', async (t) => {
  const { directory, run } = setUp(t);
  // In a list of variables, Compose keeps the quotes.
  const env = { KAFKA_LOG4J_ROOT_LOGLEVEL: 'WARNING', KAFKA_LOG4J_LOGGERS: '"kafka.log=INFO,kafka.controller=INFO"' };
  const { code, stdout } = await run(env, '--set', `log.dirs=${directory}`);
  assert.match(
    stdout,
    /WARN the level 'WARNING' .*\n.* WARN the level 'INFO"' of kafka\.controller in KAFKA_LOG4J_LOGGERS/,
  );
  assert.equal(code, 0);
});

test('--prepare formats and writes the configuration, but starts no node', async (t) => {
  const { directory, server, run } = setUp(t);
  const file = join(directory, 'final.properties');
  const env = { ...compose, KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:29093', KAFKA_LOG_DIRS: directory };
  assert.equal((await run(env, '--prepare', file)).code, 0);
  assert.deepEqual([server.formatted.length, server.started.length], [1, 0]);
  assert.match(readFileSync(file, 'utf8'), /^node\.id=1$/m);
});

test('a controller starts with an empty KAFKA_ADVERTISED_LISTENERS, and only a broker logs the line of Testcontainers', async (t) => {
  const { directory, run } = setUp(t);
  const env = { ...compose, KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:29093', KAFKA_LOG_DIRS: directory };
  const line = /Transitioning from RECOVERY to RUNNING/;
  assert.match((await run(env)).stdout, line);
  const roles = { KAFKA_PROCESS_ROLES: 'controller', KAFKA_LISTENERS: 'CONTROLLER://:29093' };
  const controller = await run({ ...env, ...roles, KAFKA_ADVERTISED_LISTENERS: '' });
  assert.equal(controller.code, 0);
  assert.doesNotMatch(controller.stdout, line);
});

test('with initial controllers, a node bootstraps or joins a quorum, and formats a directory that was added', async (t) => {
  const { directory, server, run } = setUp(t);
  const { KAFKA_CONTROLLER_QUORUM_VOTERS: _, ...dynamic } = compose;
  const env = {
    ...dynamic,
    KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'a:9093,b:9093',
    KAFKA_LOG_DIRS: directory,
  };
  await run(env, '--initial-controllers', '1@a:9093:MkU3OEVBNTcwNTJENDM2Qg', '--release-version', '4.2');

  await run(env, '--initial-controllers', 'none');
  await run({ ...env, KAFKA_LOG_DIRS: `${directory},${join(directory, 'added')}` }, '--initial-controllers', 'none');
  assert.deepEqual(
    server.formatted.map(({ initialControllers, releaseVersion }) => [initialControllers?.length, releaseVersion]),
    [
      [1, '4.2'],
      [undefined, undefined],
    ],
  );
});

test('a node does not start while the file that it waits for is empty', async (t) => {
  const { directory, server, run } = setUp(t);
  const path = join(directory, 'placement');
  const env = {
    ...compose,
    KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:29093',
    KAFKA_LOG_DIRS: join(directory, 'log'),
  };
  writeFileSync(path, '');
  await run(env, '--wait-for', path);
  assert.equal(server.formatted.length, 0);
  writeFileSync(path, 'placed=true');
  await run(env, '--wait-for', path);
  assert.equal(server.formatted.length, 1);
});
