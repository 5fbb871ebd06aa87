import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runProgram } from '@skarab/command-line/testing';
import { startCluster } from '@skarab/testing';
import { loadCommand } from '../src/load/load-command.ts';
import { skarab } from '../src/skarab.ts';

const program = skarab([loadCommand], '1.2.3');

test('sends each request to its leader, reports both loads, and deletes its topic', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  const options = '--replication-factor 3 --partitions 6 --size 4096 --requests 200 --seconds 300 --json'.split(' ');
  const servers = ['--bootstrap-server', `127.0.0.1:1,${cluster.bootstrapServers}`];
  const { code, stdout, stderr } = await runProgram(program, ['load', ...servers, ...options]);
  assert.deepEqual([code, stderr], [0, '']);
  const lines = stdout.trim().split('\n');
  const results = lines.map((line) => JSON.parse(line) as { load: string; requests: number });
  assert.deepEqual(
    results.map(({ load, requests }) => `${load} ${requests}`),
    ['produce 200', 'fetch 200'],
  );
  const admin = (await cluster.client()).admin();
  for (let attempt = 0; (await admin.listTopics()).length > 0; attempt++) assert.ok(attempt < 10_000);
});

test('refuses a count that is not a positive integer, by the name of its option', async () => {
  const { code, stderr } = await runProgram(program, ['load', '--window', '0']);
  assert.equal(code, 2);
  assert.match(stderr, /invalid value '0' for --window/);
});
