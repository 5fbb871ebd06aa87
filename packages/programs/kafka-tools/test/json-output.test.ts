/** `--json` of the tools that show something: each line is an object, and nothing else is printed. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { KAFKA_VERSION } from '@skarab/base';
import { runProgram } from '@skarab/command-line/testing';
import { startBroker } from '@skarab/testing';
import { toolScript } from '../../kafka-tools/src/kafka-tool.ts';
import { KAFKA_TOOLS } from '../../kafka-tools/src/tools.ts';

/** Each call with a field that its first object has. */
const CALLS: Readonly<Record<string, string>> = {
  'kafka-topics --list': 'name',
  'kafka-topics --describe --topic orders': 'partitions',
  'kafka-configs --describe --entity-type topics --entity-name orders --all': 'configs',
  'kafka-broker-api-versions': 'apis',
  'kafka-client-metrics --list': 'name',
  'kafka-client-metrics --describe': 'configs',
  'kafka-cluster list-endpoints': 'host',
  'kafka-consumer-groups --list': 'group',
  'kafka-consumer-groups --describe --group readers': 'lag',
  'kafka-delete-records --offset-json-file FILE': 'lowWatermark',
  'kafka-features describe': 'feature',
  'kafka-get-offsets --topic orders': 'offset',
  'kafka-groups --list': 'group',
  'kafka-leader-election --election-type preferred --topic orders --partition 0': 'isElected',
  'kafka-log-dirs --describe': 'brokers',
  'kafka-metadata-quorum describe --status': 'currentVoters',
  'kafka-metadata-quorum describe --replication': 'logEndOffset',
  'kafka-reassign-partitions --verify --reassignment-json-file PLAN': 'state',
  'kafka-streams-application-reset --application-id readers --input-topics orders --dry-run': 'offsets',
  'kafka-transactions list': 'transactionalId',
  'kafka-producer-perf-test --topic orders --num-records 2 --warmup-records 1 --record-size 1 --throughput -1':
    'steadyState',
  'kafka-consumer-perf-test --topic orders --num-records 1': 'joinMs',
  'kafka-share-consumer-perf-test --topic orders --num-records 1 --timeout 1': 'records',
  'kafka-e2e-latency --topic latency --num-records 1 --producer-acks 1 --record-size 1': 'p99Ms',
};

const FIRST_SNAPSHOT = '__cluster_metadata-0/00000000000000000000-0000000000.checkpoint';

test('tools print JSON for programs', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'json-output-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const broker = await startBroker({ topics: ['orders'] });
  t.after(() => broker.close());
  const file = join(directory, 'offsets.json');
  writeFileSync(file, '{"partitions": [{"topic": "orders", "partition": 0, "offset": 1}]}');
  const plan = join(directory, 'plan.json');
  writeFileSync(plan, '{"version": 1, "partitions": [{"topic": "orders", "partition": 0, "replicas": [1]}]}');
  await broker.produce('orders', ['a', 'b']);

  const run = async (line: string) => {
    const [name = '', ...args] = line.replace('FILE', file).replace('PLAN', plan).split(' ');
    const server = ['--bootstrap-server', broker.bootstrapServers];
    const isBefore = /^(?:metadata-quorum|transactions|features)$/.test(name.slice('kafka-'.length));
    const words = isBefore ? [...server, ...args] : [...args, ...server];
    const { code, stdout, stderr } = await runProgram(toolScript(await KAFKA_TOOLS[name]!()), words);
    assert.equal(code, 0, `${line}: ${stdout}${stderr}`);
    return stdout;
  };

  await run('kafka-client-metrics --alter --name java --interval 1000');
  await run('kafka-consumer-groups --reset-offsets --group readers --topic orders --to-earliest --execute');
  await run(
    'kafka-producer-perf-test --topic orders --num-records 1 --record-size 1 --throughput -1 --transactional-id x',
  );
  for (const [call, field] of Object.entries(CALLS)) {
    const lines = (await run(`${call} --json`)).trimEnd().split('\n');
    const [first] = lines.map((line) => JSON.parse(line) as object);
    assert.ok(Object.hasOwn(first!, field), `${call}: ${lines[0]}`);
  }

  const reported = Promise.withResolvers<string>();
  const verification = toolScript(await KAFKA_TOOLS['kafka-replica-verification']!());
  const limits = '--topics-include latency --report-interval-ms 0 --max-wait-ms 1 --json'.split(' ');
  await runProgram(
    (context) => verification({ ...context, stdout: { write: (text) => reported.resolve(String(text)) } }),
    ['--broker-list', broker.bootstrapServers, ...limits],
    { endRequested: reported.promise.then(() => 'SIGINT') },
  );
  const { topic, maxLag } = JSON.parse(await reported.promise);
  assert.deepEqual([topic, maxLag], ['latency', 0]);
});

test('tools for files print JSON for programs', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'json-output-'));
  t.after(() => rmSync(directory, { recursive: true }));

  const run = async (name: string, line: string) => {
    const { code, stdout } = await runProgram(toolScript(await KAFKA_TOOLS[name]!()), line.split(' '));
    return { code, stdout };
  };

  const [config, data] = [join(directory, 'server.properties'), join(directory, 'data')];
  const node = ['process.roles=controller', 'node.id=1', 'controller.listener.names=CONTROLLER', `log.dirs=${data}`];
  writeFileSync(
    config,
    [...node, 'listeners=CONTROLLER://:9093', 'controller.quorum.voters=1@localhost:9093'].join('\n'),
  );

  const missing = { directories: [], metadata: null, problems: [`${data} does not exist`] };
  assert.deepEqual(await run('kafka-storage', `info -c ${config} --json`), {
    code: 1,
    stdout: `${JSON.stringify(missing)}\n`,
  });

  const objects = async (name: string, line: string) =>
    (await run(name, line)).stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));

  const [{ uuid }] = await objects('kafka-storage', 'random-uuid --json');
  const [formatted] = await objects('kafka-storage', `format -c ${config} --cluster-id=${uuid} --json`);
  assert.deepEqual([formatted.clusterId, formatted.directories], [uuid, [data]]);
  assert.equal(JSON.parse((await run('kafka-storage', `info -c ${config} --json`)).stdout).metadata['node.id'], '1');

  const [{ features: levels }] = await objects('kafka-storage', 'version-mapping -r 4.0 --json');
  assert.deepEqual([levels['metadata.version'], levels['group.version']], [25, 1]);
  assert.deepEqual(
    await objects('kafka-storage', 'feature-dependencies -f eligible.leader.replicas.version=1 --json'),
    [{ feature: 'eligible.leader.replicas.version', level: 1, requires: { 'metadata.version': 23 } }],
  );

  assert.deepEqual(await objects('kafka-metadata-shell', `--snapshot ${data}/${FIRST_SNAPSHOT} --json ls /local`), [
    { path: '/local', content: null },
    { path: '/local/version', content: KAFKA_VERSION },
  ]);

  const index = join(directory, '00000000000000000000.txnindex');
  writeFileSync(index, Buffer.from(`0000${['7', '1', '2', '3'].map((n) => n.padStart(16, '0')).join('')}`, 'hex'));
  assert.deepEqual(await objects('kafka-dump-log', `--files ${index} --json`), [
    { file: index, version: 0, producerId: 7, firstOffset: 1, lastOffset: 2, lastStableOffset: 3 },
  ]);

  const [header, features] = await objects(
    'kafka-dump-log',
    `--files ${data}/${FIRST_SNAPSHOT} --cluster-metadata-decoder --json`,
  );
  assert.deepEqual([header.baseOffset, header.isControl, header.deleteHorizonMs], [0, true, null]);
  assert.match(header.records[0].control, /^SnapshotHeader/);
  assert.match(features.records[0].value, /metadata\.version/);
});
