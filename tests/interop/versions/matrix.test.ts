/** Runs every client, tool and service against each JVM Kafka of docs/kafka-versions.md, and checks that table. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { KAFKA_VERSION } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { type Distribution, requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { requireKafka3, startCluster } from '../cluster/harness.ts';
import { CLIENT_CHECKS } from './client-checks.ts';
import { SERVICE_CHECKS } from './service-checks.ts';

const CHECKS = { ...CLIENT_CHECKS, ...SERVICE_CHECKS };
const DISTRIBUTIONS: Readonly<Record<string, (t: TestContext) => Promise<Distribution | undefined>>> = {
  'Kafka 3.9': requireKafka3,
  [`Kafka ${KAFKA_VERSION.replace(/\.\d+$/, '')}`]: requireKafkaJvm,
};

const [header, , ...rows] = readFileSync(new URL('../../../docs/kafka-versions.md', import.meta.url), 'utf8')
  .split('\n')
  .filter((line) => line.startsWith('|'))
  .map((line) => line.split(/\s*\|\s*/).slice(1, -1));

for (const [version, install] of Object.entries(DISTRIBUTIONS))
  test(`clients, tools and services work with ${version} as the manual says`, { timeout: 1_800_000 }, async (t) => {
    const column = header!.indexOf(version);
    assert.notEqual(column, -1, `The table lacks ${version}.`);
    assert.deepEqual(rows.map(([component]) => component).sort(), Object.keys(CHECKS).sort());
    const distribution = await install(t);
    if (distribution === undefined) return;
    const { bootstrapServers } = await startCluster(t, {
      nodes: [{ id: 1, roles: 'broker,controller', distribution }],
      properties: {
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:ANONYMOUS',
        'group.initial.rebalance.delay.ms': '0',
        'offsets.topic.replication.factor': '1',
        'transaction.state.log.replication.factor': '1',
        'transaction.state.log.min.isr': '1',
        'transaction.state.log.num.partitions': '1',
        'share.coordinator.state.topic.replication.factor': '1',
        'share.coordinator.state.topic.min.isr': '1',
        'share.coordinator.state.topic.num.partitions': '1',
      },
    });

    const kafka = new Kafka({ bootstrapServers });
    await using admin = kafka.admin();
    await using producer = kafka.producer();
    for (const [index, row] of rows.entries())
      await t.test(`${row[0]}: ${row[column]}`, async (t) => {
        const topic = `topic${index}`;
        await admin.createTopics({ name: topic, partitions: 1 });
        await producer.send({ topic, key: 'key', value: 'first' });
        const result = CHECKS[row[0]!]!({ t, bootstrapServers, kafka, topic });
        await (row[column] === 'yes' ? result : assert.rejects(result, /no version of Share\w+ in common/));
      });
  });
