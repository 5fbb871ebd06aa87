import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { runProgram } from '@skarab/command-line/testing';
import { KAFKA_TOOLS } from '@skarab/kafka-tools';
import { toolCommand } from '@skarab/kafka-tools/kafka-tool';
import { startBroker, type TestBroker } from '@skarab/testing';
import { skarab } from '../src/skarab.ts';

const consumerGroupsTool = await KAFKA_TOOLS['kafka-consumer-groups']!();
const program = skarab([toolCommand(consumerGroupsTool)], '1.2.3');
let broker: TestBroker;

before(async () => {
  broker = await startBroker({ topics: ['orders'] });
  await broker.produce('orders', ['a', 'b', 'c']);
});
after(() => broker.close());

const groups = (line: string) =>
  runProgram(program, ['consumer-groups', '--bootstrap-server', broker.bootstrapServers, ...line.split(' ')]);

test('resets offsets, shows the lag and deletes the group', async () => {
  const reset = await groups('--reset-offsets --group billing --topic orders --to-offset 1 --execute');
  assert.equal(reset.code, 0, reset.stderr);
  const { stdout } = await groups('--describe --group billing --json');
  const { currentOffset, logEndOffset, lag } = JSON.parse(stdout) as Record<string, number>;
  assert.deepEqual([currentOffset, logEndOffset, lag], [1, 3, 2]);
  assert.equal((await groups('--list')).stdout, 'billing\n');
  assert.equal((await groups('--delete --group billing')).code, 0);
  assert.equal((await groups('--list')).stdout, '');
});

test('a dry run changes nothing', async () => {
  const { stdout } = await groups('--reset-offsets --group billing --topic orders --to-latest --dry-run');
  assert.match(stdout, /billing +orders +0 +3\n$/);
  assert.equal((await groups('--list')).stdout, '');
});

test('exits with 1 for an unknown group', async () => {
  const { code, stderr } = await groups('--describe --group nope');
  assert.deepEqual([code, stderr], [1, 'skarab consumer-groups: Group nope not found.\n']);
});
