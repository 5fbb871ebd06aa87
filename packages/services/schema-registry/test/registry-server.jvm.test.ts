/** Tests a registry that stores its schemas in JVM Kafka. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Kafka } from '@skarab/client';
import { SchemaRegistryServer } from '@skarab/schema-registry';
import { SchemaRegistry } from '@skarab/serde';
import { requireKafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { RecordSequence } from '../src/core/record-sequence.ts';
import type { WriterEpoch } from '../src/core/writer-epoch.ts';
import { TopicAppender } from '../src/host/topic-appender.ts';

test('JVM Kafka refuses records of former leaders', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const broker = await jvm.startBroker({ properties: { 'group.initial.rebalance.delay.ms': '0' } });
  t.after(() => broker.kill());
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  for (const id of [1, 2]) {
    await using server = await SchemaRegistryServer.start({ kafka, port: 0 });
    const schema = `{"type":"fixed","name":"F","size":${id}}`;
    assert.equal((await new SchemaRegistry({ url: server.url }).register(`s${id}`, { schema })).id, id);
  }
  await using admin = kafka.admin();
  const { offsets } = await admin.listGroupOffsets('schema-registry');
  const last = JSON.parse(offsets[0]!.metadata) as WriterEpoch;
  const former = new RecordSequence({ ...last, epoch: last.epoch - 1 });
  const appender = new TopicAppender(kafka, '_schemas');
  t.after(() => appender.close());
  await assert.rejects(appender.append(former.pendingNoops, 10_000, former), { code: 'INVALID_PRODUCER_EPOCH' });
});
