/** A Connect cluster whose workers may not create their internal topics (KIP-1209). */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Kafka } from '@skarab/client';
import { parseProperties } from '@skarab/config';
import { ConnectServer, parseWorkerOptions } from '@skarab/connect';
import { startBroker } from '@skarab/testing';
import { runProgram } from '../../../../tests/harness/kafka-jvm/program.ts';
import { needsPosix } from '../../../../tests/harness/platforms.ts';
import { scratchDirectory } from '../../../../tests/harness/raw-client/brokers.ts';

const script = join(import.meta.dirname, '../../../../bin/connect-internal-topics.sh');

test('a worker starts only after the tool has created its topics', needsPosix, async (t) => {
  await using broker = await startBroker();
  const properties = `bootstrap.servers=${broker.bootstrapServers}
    internal.topics.automatic.creation.enable=false
    offset.storage.topic=offsets
    offset.storage.partitions=2
    offset.storage.segment.ms=600000`;
  const start = () => ConnectServer.start({ ...parseWorkerOptions(parseProperties(properties)), port: 0 });
  await assert.rejects(start(), /is missing: create it, or set internal.topics.automatic.creation.enable=true/);
  await using admin = new Kafka({ bootstrapServers: broker.bootstrapServers }).admin();
  assert.deepEqual(await admin.listTopics(), []);

  const file = join(await scratchDirectory(t), 'worker.properties');
  const create = () => runProgram(script, ['create', '--worker-config', file], {});
  assert.deepEqual(await create(), { code: 2, stdout: '', stderr: `Unable to read worker config at ${file}\n` });
  await writeFile(file, properties);
  await broker.createTopic({ topic: 'connect-status', configs: { 'cleanup.policy': 'compact' } });
  assert.deepEqual((await create()).stdout.split('\n'), [
    'Created internal topic: offsets',
    'Created internal topic: connect-configs',
    'Internal topic already exists: connect-status',
    'Command executed successfully',
    '',
  ]);
  assert.equal((await admin.describeTopics('offsets')).partitions.length, 2);
  const { configs } = await admin.describeConfigs({ type: 'TOPIC', name: 'offsets', configs: ['segment.ms'] });
  assert.equal(configs[0]?.value, '600000');
  await (await start()).close();
});
