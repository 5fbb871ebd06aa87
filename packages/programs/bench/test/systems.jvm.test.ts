/** Runs JVM Kafka as the benchmark does, from formatting to removal, and checks that an error code fails a load. */
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { append, awaitLeaders, rawProduce, singleLeader } from '@skarab/load';
import { produceApi } from '@skarab/protocol';
import { requireKafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { cpuSecondsOf } from '../src/process/proc-stat.ts';
import { systemOf } from '../src/systems/catalogue.ts';
import { JvmInstallation } from '../src/systems/jvm-installation.ts';
import { Server } from '../src/systems/server.ts';
import { parseAddress } from '../src/wire/address.ts';

const marks = { onBegin: () => {}, onEnd: () => {} };

test('the JVM system can be formatted, loaded, restarted and removed', async (t) => {
  if ((await requireKafkaJvm(t)) === undefined) return;
  const workDirectory = mkdtempSync(join(tmpdir(), 'bench-jvm-'));
  t.after(() => rmSync(workDirectory, { recursive: true }));
  const server = await Server.create(systemOf('jvm-256m', await JvmInstallation.open()), workDirectory);
  t.after(() => server.discard());

  await server.start();
  await server.createTopic('lifecycle', 2);
  const topic = await awaitLeaders(server.client, 'lifecycle', 2);
  await append(server.client, topic, [0, 1]);
  assert.ok((cpuSecondsOf(server.pids[0]!) ?? 1) > 0);

  const options = {
    leaders: singleLeader(parseAddress(server.bootstrap), 2),
    topic,
    size: 1024,
    connections: 2,
    window: 2,
    seconds: 30,
    requests: 50,
    version: server.client.versionOf(produceApi),
  };
  assert.equal((await rawProduce(options, -1, marks)).requests, 50);

  const unknown = { name: 'lifecycle', topicId: 'AAAAAAAAAAAAAAAAAAAAEQ' };
  await assert.rejects(rawProduce({ ...options, topic: unknown }, -1, marks), /the broker returned UNKNOWN_TOPIC_ID/);

  assert.ok((await server.stop()) > 0);
  await server.start();
  assert.deepEqual(await awaitLeaders(server.client, 'lifecycle', 2), topic);
  await server.deleteTopic('lifecycle');
  assert.equal(readdirSync(workDirectory).length, 1);
  await server.discard();
  assert.ok(existsSync(workDirectory) && readdirSync(workDirectory).length === 0);
});
