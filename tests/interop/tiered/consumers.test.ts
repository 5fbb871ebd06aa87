/**
 * Kafka's Java consumer, librdkafka and ours read a tiered topic. After OFFSET_OUT_OF_RANGE, each would skip to the
 * end.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Kafka } from '@skarab/client';
import { DistantStore } from '@skarab/object-store/testing';
import { simulateDelay } from '../../harness/delays.ts';
import { startDistantLink } from '../../harness/distant-link.ts';
import { until } from '../../harness/eventually.ts';
import { type KafkaJvm, requireKafkaJvm, startBrokerProcess } from '../../harness/kafka-jvm/jvm.ts';
import { pollUntil } from '../cluster/harness.ts';
import { requireThirdParty, skarab } from '../harness.ts';
import { JavaProcess } from '../jvm-tools/java-process.ts';
import { ProgramProcess } from '../program-process.ts';
import { PATIENCE_MS, TieredTopic } from './tiered-topic.ts';

const SETTINGS = ['auto.offset.reset=latest', 'isolation.level=read_committed', 'max.partition.fetch.bytes=3000'];
const OUTAGE_MS = 3000;
/** For all three consumers. Each waits for 250 ms after a failure, and may then ask for metadata. */
const MAX_REQUESTS_PER_SECOND = 60;

function startConsumers(t: TestContext, jvm: KafkaJvm, address: string) {
  const offsets = { java: [] as number[], librdkafka: [] as number[], ours: [] as number[] };
  const words = (lines: string[]): string[] => lines.join(' ').split(' ');
  const java = new JavaProcess(
    t,
    jvm,
    'console-consumer',
    words([
      `--bootstrap-server ${address} --topic events --partition 0 --offset 0`,
      '--formatter-property print.offset=true --formatter-property print.value=false',
      ...SETTINGS.map((setting) => `--command-property ${setting}`),
    ]),
  );
  java.onLine((line) => offsets.java.push(Number(/\d+/.exec(line))));

  const kcat = new ProgramProcess(
    t,
    'kcat',
    words([`-C -u -b ${address} -t events -p 0 -o 0 -f %o\\n`, ...SETTINGS.map((setting) => `-X ${setting}`)]),
  );
  kcat.onLine((line) => offsets.librdkafka.push(Number(line)));

  const options = {
    autoOffsetReset: 'latest',
    isolationLevel: 'read_committed',
    maxPartitionFetchBytes: 3000,
  } as const;
  const ours = new Kafka({ bootstrapServers: address }).consumer(options);
  ours.assign([{ topic: 'events', partition: 0, offset: 0 }]);
  void ours.forEach(({ offset }) => void offsets.ours.push(offset));
  return { offsets, all: [java, kcat, ours], [Symbol.asyncDispose]: () => ours.close() };
}

test('consumers miss nothing while records leave the disk and while the store is down, and retry slowly', async (t) => {
  const [software, jvm] = [await requireThirdParty(t, 'kcat'), await requireKafkaJvm(t)];
  if (software === undefined || jvm === undefined) return;

  using store = await DistantStore.start(20, 80e6);
  const broker = await startBrokerProcess(skarab, {
    listeners: { COUNTED: { advertisedHost: '127.0.0.2' } },
    properties: {
      ...store.brokerProperties,
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,COUNTED:PLAINTEXT',
      'remote.log.storage.system.enable': 'true',
      'remote.log.manager.task.interval.ms': '50',
      'log.retention.check.interval.ms': '50',
      'log.initial.task.delay.ms': '50',
    },
  });
  t.after(() => broker.kill());

  using link = await startDistantLink(broker.listenerPorts['COUNTED']!, 0);
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  await using admin = kafka.admin();
  const topic = new TieredTopic(kafka, admin, 'events');
  await topic.create([1], { 'local.retention.bytes': 1 });
  await topic.append(30);
  await topic.untilRemote(-50);

  await using consumers = startConsumers(t, jvm, link.address);
  const lists = Object.entries(consumers.offsets);
  const committed = () => topic.appended.filter(({ isAborted }) => !isAborted).map(({ offset }) => offset);

  const catchUp = async (): Promise<void> => {
    // The border moves until each consumer has passed the end that the topic has now.
    const count = committed().length;
    const appendUntilPassed = async (): Promise<boolean> => {
      if (lists.every(([, read]) => read.length >= count)) return true;
      await topic.append(1).then(() => simulateDelay(100));
      return false;
    };
    await until(appendUntilPassed, `each consumer to read ${count} records`);
    const isAtEnd = async () => lists.every(([, read]) => read.at(-1) === committed().at(-1));
    await pollUntil(isAtEnd, (holds) => holds, 'the consumers to reach the end', PATIENCE_MS);
    for (const [name, read] of lists) assert.deepEqual(read, committed(), name);
  };

  await catchUp();

  for (const consumer of consumers.all) consumer.pause();
  await topic.append(30);
  await topic.untilRemote(-50);
  store.isDown = true;
  const [before, startMs] = [link.writeCount(), performance.now()];
  for (const consumer of consumers.all) consumer.resume();
  await simulateDelay(OUTAGE_MS);
  const rate = (1000 * (link.writeCount() - before)) / (performance.now() - startMs);
  t.diagnostic(`${rate.toFixed(1)} requests a second during the outage`);
  assert.ok(rate < MAX_REQUESTS_PER_SECOND);
  for (const [name, read] of lists) assert.ok(read.length < committed().length, name);
  store.isDown = false;
  await catchUp();
});
