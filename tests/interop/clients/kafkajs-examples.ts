/** Runs the examples for kafkajs with kafkajs itself and with our adapter. */
import assert from 'node:assert/strict';
import * as adapter from '@skarab/kafkajs';
import * as kafkajs from 'kafkajs';
import { measureLag } from '../../../examples/kafkajs/admin.ts';
import { takeOver } from '../../../examples/kafkajs/assigner.ts';
import { storeGroups } from '../../../examples/kafkajs/each-batch.ts';
import { commitEveryFifth } from '../../../examples/kafkajs/manual-commit.ts';
import { sendUrgently } from '../../../examples/kafkajs/partitioner.ts';
import { waitForService } from '../../../examples/kafkajs/pause.ts';
import { survive } from '../../../examples/kafkajs/retries.ts';
import { replay } from '../../../examples/kafkajs/seek.ts';
import { consumeUntilStopped } from '../../../examples/kafkajs/shutdown.ts';
import { sumOnce } from '../../../examples/kafkajs/transaction.ts';

process.env['KAFKAJS_NO_PARTITIONER_WARNING'] = '1';

/** Each example with its result, for a topic that contains the messages 0 to 9 in the first of two partitions. */
const EXAMPLES: readonly [(kafka: adapter.Kafka, topic: string) => Promise<unknown>, unknown][] = [
  // Ends with the signal that follows the others.
  [consumeUntilStopped, true],
  [storeGroups, ['0 1 2 3', '4 5 6 7', '8 9']],
  [waitForService, ['0', '1', '2', '3', '4', '5', '5', '6', '7', '8', '9']],
  [replay, ['7', '8', '9']],
  [sumOnce, ['10', '-1']],
  [commitEveryFifth, ['5', '10']],
  [takeOver, ['rank 1 has 2 partitions', 'rank 2 has 2 partitions']],
  [measureLag, 6],
  [survive, ['0 1 2 3 4', true]],
  [
    sendUrgently,
    [
      ['0', '10'],
      ['1', '0'],
    ],
  ],
];

export async function testExamples(bootstrapServers: string): Promise<void> {
  const options = { brokers: [bootstrapServers], logLevel: adapter.logLevel.NOTHING, retry: { retries: 10 } };
  const libraries = { kafkajs: kafkajs as unknown as typeof adapter, adapter };
  await prepareTopics(new adapter.Kafka(options), Object.keys(libraries));
  for (const [name, { Kafka }] of Object.entries(libraries)) {
    const kafka = new Kafka(options);
    const [last, ...others] = EXAMPLES.map(async ([example, expected]) => {
      assert.deepEqual(await example(kafka, `${name}-${example.name}`), expected, `${example.name} with ${name}`);
    });
    await Promise.all(others);
    process.emit('SIGTERM');
    await last;
  }
}

/**
 * Creates a topic for each example and library. kafkajs would store messages twice while the topics get their leaders.
 */
async function prepareTopics(kafka: adapter.Kafka, libraries: readonly string[]): Promise<void> {
  const topics = libraries.flatMap((library) => EXAMPLES.map(([example]) => `${library}-${example.name}`));
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: topics.map((topic) => ({ topic, numPartitions: 2 })) });
  await admin.disconnect();
  const producer = kafka.producer();
  await producer.connect();
  const messages = Array.from({ length: 10 }, (_, i) => ({ value: `${i}`, partition: 0 }));
  await producer.sendBatch({ topicMessages: topics.map((topic) => ({ topic, messages })) });
  await producer.disconnect();
}
