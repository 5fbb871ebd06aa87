import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { runProgram } from '@skarab/command-line/testing';
import { startBroker } from '@skarab/testing';
import { until } from '../../../../tests/harness/eventually.ts';
import { serviceCommand } from '../src/service/service-command.ts';
import { SERVICES } from '../src/service/services.ts';
import { skarab } from '../src/skarab.ts';

test('options override variables, which override the file', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'registry-'));
  t.after(() => rm(directory, { recursive: true }));
  const file = join(directory, 'registry.properties');
  await writeFile(
    file,
    'listeners=http://127.0.0.1:0\nkafkastore.topic=of-file\nkafkastore.bootstrap.servers=localhost:1',
  );
  await using broker = await startBroker();
  await using admin = (await broker.client()).admin();

  // The node takes part in the election once it has started.
  const elected = async (): Promise<string> => {
    await until(async () => (await admin.listGroupOffsets('schema-registry')).offsets.length > 0);
    return 'SIGTERM';
  };

  const env = {
    SCHEMA_REGISTRY_KAFKASTORE_TOPIC: 'of-variable',
    SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: 'localhost:2',
  };
  const args = ['schema-registry', '--config', file, '--bootstrap-server', broker.bootstrapServers];
  const { code, stderr } = await runProgram(skarab(SERVICES.map(serviceCommand), '1.2.3'), args, {
    env,
    endRequested: elected(),
  });
  assert.equal(code, 0, stderr);

  const topics = await admin.listTopics();
  assert.deepEqual(
    topics.map(({ name }) => name),
    ['of-variable'],
  );
});
