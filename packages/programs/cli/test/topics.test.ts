import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { runProgram } from '@skarab/command-line/testing';
import { KAFKA_TOOLS } from '@skarab/kafka-tools';
import { toolCommand } from '@skarab/kafka-tools/kafka-tool';
import { startBroker, type TestBroker } from '@skarab/testing';
import { skarab } from '../src/skarab.ts';

const topicsTool = await KAFKA_TOOLS['kafka-topics']!();
const program = skarab([toolCommand(topicsTool)], '1.2.3');
let broker: TestBroker;

before(async () => {
  broker = await startBroker({ topics: ['orders'] });
});
after(() => broker.close());

const topics = (...args: string[]) =>
  runProgram(program, ['topics', '--bootstrap-server', broker.bootstrapServers, ...args]);

test('creates, alters, describes and deletes a topic', async () => {
  const created = await topics('--create', '--topic', 'logs', '--partitions', '2', '--config', 'retention.ms=5');
  assert.deepEqual(created, { code: 0, stdout: 'Created topic logs.\n', stderr: '' });
  assert.equal((await topics('--alter', '--topic', 'logs', '--partitions', '3')).code, 0);
  const { stdout } = await topics('--describe', '--topic', 'logs', '--json');
  const topic = JSON.parse(stdout) as { name: string; configs: Record<string, string>; partitions: unknown[] };
  assert.deepEqual([topic.name, topic.configs['retention.ms'], topic.partitions.length], ['logs', '5', 3]);
  assert.equal((await topics('--delete', '--topic', 'logs')).code, 0);
  assert.equal((await topics('--list')).stdout, 'orders\n');
});

test('reads the partitions of a topic in several responses', async () => {
  await topics('--create', '--topic', 'wide', '--partitions', '5');
  const { stdout } = await topics(
    '--describe',
    '--topic',
    'wide',
    '--partition-size-limit-per-response',
    '2',
    '--json',
  );
  assert.equal((JSON.parse(stdout) as { partitions: unknown[] }).partitions.length, 5);
  await topics('--delete', '--topic', 'wide');
});

test('exits with 2 for an invalid command line and with 1 when the cluster refuses', async () => {
  const wrong = await topics('--list', '--describe');
  assert.deepEqual([wrong.code, wrong.stdout], [2, '']);
  assert.match(wrong.stderr, /^skarab topics: Command must include exactly one action/);
  const refused = await topics('--create', '--topic', 'orders');
  assert.deepEqual([refused.code, refused.stderr], [1, "skarab topics: Topic 'orders' already exists.\n"]);
});

test('waits for a cluster that does not respond, and says so', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'topics-'));
  const file = join(directory, 'client.properties');
  writeFileSync(file, 'default.api.timeout.ms=300\n');
  const config = ['--command-config', file];
  const { code, stderr } = await runProgram(program, [
    'topics',
    '--bootstrap-server',
    '127.0.0.1:1',
    '--list',
    ...config,
  ]);
  rmSync(directory, { recursive: true });
  assert.equal(code, 1);
  assert.match(stderr, /127\.0\.0\.1:1.*; retrying for up to/);
});
