import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Kafka } from '@skarab/client';
import { runProgram } from '@skarab/command-line/testing';
import { startCluster } from '@skarab/testing';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { toolScript } from '../src/kafka-tool.ts';
import { KAFKA_TOOLS } from '../src/tools.ts';

test('names the partitions of a share group whose offsets cannot be read', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  const { bootstrapServers } = cluster;
  await using admin = new Kafka({ bootstrapServers }).admin();
  await admin.createTopics({ name: 'jobs', assignment: [[1], [3]] });
  const tool = toolScript(await KAFKA_TOOLS['kafka-share-groups']!());
  const run = (line: string) =>
    runProgram(tool, `--bootstrap-server ${bootstrapServers} --group workers ${line}`.split(' '));
  await run('--reset-offsets --topic jobs --to-earliest --execute');
  assert.equal((await run('--describe')).stderr, '');

  await cluster.stop(3);
  for (const line of ['--describe', '--reset-offsets --all-topics --to-earliest --dry-run'])
    await eventually(async () => assert.match((await run(line)).stderr, /jobs-1 of share group 'workers' is left out/));
});
