/** Groups in which our consumers, Java’s and librdkafka’s are members together, of both protocols, on both brokers. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Kafka, text } from '@skarab/client';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { pollUntil } from '../cluster/harness.ts';
import { requireThirdParty, testOnBoth } from '../harness.ts';
import { JavaProcess } from '../jvm-tools/java-process.ts';
import { ProgramProcess } from '../program-process.ts';
import { testExchange } from './exchanged-records.ts';
import { PARTITIONS, testMixedGroups } from './mixed-groups.ts';

const JAVA_CLASSIC = 'heartbeat.interval.ms=200 partition.assignment.strategy=org.apache.kafka.clients.consumer.';

testOnBoth('consumers share groups with Java’s and librdkafka’s', async (t, start) => {
  const jvm = await requireKafkaJvm(t);
  const software = await requireThirdParty(t, 'python');
  const broker = await start({
    'group.consumer.heartbeat.interval.ms': '200',
    'group.consumer.min.heartbeat.interval.ms': '200',
    'num.partitions': String(PARTITIONS),
    // The exchanged records are old.
    'log.retention.ms': '-1',
  });
  if (jvm === undefined || software === undefined || broker === undefined) return;

  const { bootstrapServers } = broker;
  const kafka = new Kafka({ bootstrapServers });
  const classes = await jvm.compile(join(import.meta.dirname, '../jvm-tools/java/GroupMembers.java'));

  await testMixedGroups(t, kafka, 'with-java', {
    name: 'java',
    program: new JavaProcess(t, jvm, 'kafka-run-class', ['GroupMembers', bootstrapServers, 'with-java'], classes),
    settings: {
      range: `${JAVA_CLASSIC}RangeAssignor`,
      cooperative: `${JAVA_CLASSIC}CooperativeStickyAssignor`,
      consumer: 'group.protocol=consumer',
      converted: 'heartbeat.interval.ms=200',
    },
  });

  const python = join(import.meta.dirname, '../python/group_members.py');
  await testMixedGroups(t, kafka, 'with-librdkafka', {
    name: 'librdkafka',
    program: new ProgramProcess(t, software.python, [python, bootstrapServers, 'with-librdkafka']),
    settings: {
      range: 'heartbeat.interval.ms=200 partition.assignment.strategy=range',
      cooperative: 'heartbeat.interval.ms=200 partition.assignment.strategy=cooperative-sticky',
      consumer: 'group.protocol=consumer',
      converted: 'heartbeat.interval.ms=200',
    },
  });
  await sharesRecords(kafka);
  await testExchange(t, jvm, bootstrapServers);
});

/** Two members of a share group process each record once; what one releases comes again. */
async function sharesRecords(kafka: Kafka): Promise<void> {
  const producer = kafka.producer();
  const stop = new AbortController();
  const counts = new Map<string, number>();
  const members = [1, 2].map(() =>
    kafka.shareConsumer({ groupId: 'queue', topics: 'jobs', value: text, signal: stop.signal, maxPollRecords: 20 }),
  );

  const loops = members.map((member) =>
    member.forEach((record) => {
      const { value, deliveryCount } = record;
      if (value === '7' && deliveryCount === 1) record.release();
      else counts.set(value!, (counts.get(value!) ?? 0) + 1);
    }),
  );

  // The group starts at the end of the topic.
  const hasStarted = async (): Promise<boolean> => {
    for (let partition = 0; partition < PARTITIONS; partition++)
      await producer.send({ topic: 'jobs', partition, value: `start ${partition}` });
    return counts.size === PARTITIONS;
  };

  await pollUntil(hasStarted, (isTrue) => isTrue, 'the share group reads all partitions');
  const values = Array.from({ length: 300 }, (_, i) => String(i));
  await Promise.all(values.map((value) => producer.send({ topic: 'jobs', key: value, value })));
  await pollUntil(
    async () => counts.size,
    (size) => size === PARTITIONS + values.length,
    'everything is processed',
  );

  stop.abort();
  await Promise.all(loops);
  for (const one of [...members, producer]) await one.close();
  for (const value of values) assert.equal(counts.get(value), 1, value);
}
