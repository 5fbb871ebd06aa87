/** Sends random requests to Skarab and to JVM Kafka, and compares the responses. SEED and STEPS can be set. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requireKafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { scratchDirectory, skarab, startBroker } from '../../../../tests/harness/raw-client/brokers.ts';
import { SEED } from '../../../../tests/harness/seeds.ts';
import { groupsReady } from './scripts/messages.ts';
import { randomScript } from './scripts/random.ts';
import { describeDifferences } from './transcript/compare.ts';
import { transcribe } from './transcript/script.ts';

const STEPS = Number(process.env['STEPS'] ?? 200);
const SCRIPTS = 3;

test('responds as JVM Kafka to random requests', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  t.diagnostic(`SEED=${SEED}`);

  const [theirs, ours] = await Promise.all(
    [jvm, skarab].map(async (distribution) => {
      const dataDir = await scratchDirectory(t);
      // Background tasks must not interfere.
      const properties = {
        'log.cleaner.enable': 'false',
        'log.retention.check.interval.ms': '3600000',
        'log.initial.task.delay.ms': '3600000',
      };
      const broker = await startBroker(t, distribution, { dataDir, properties });
      await groupsReady(broker.port);
      return broker;
    }),
  );

  for (let seed = SEED; seed < SEED + SCRIPTS; seed++) {
    await t.test(`seed ${seed}`, async () => {
      const script = randomScript(seed, STEPS);
      const [expected, actual] = await Promise.all([transcribe(script, theirs!), transcribe(script, ours!)]);
      const differences = describeDifferences(expected, actual);
      if (differences !== undefined) assert.fail(`- JVM, + Skarab: ${differences}`);
    });
  }
});
