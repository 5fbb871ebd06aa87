/** The transcripts in testdata/ contain the responses of JVM Kafka. `npm test -- --record FILE` rewrites them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requireKafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { scratchDirectory, startBroker } from '../../../../tests/harness/raw-client/brokers.ts';
import { brokerProperties, scripts } from './scripts/index.ts';
import { advertisedApis, recordApis, recordedApis, showRange } from './transcript/api-table.ts';
import { expectAsRecorded, isUpdating, transcribe } from './transcript/script.ts';

test('JVM Kafka responds as recorded', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const dataDir = await scratchDirectory(t);
  const broker = await startBroker(t, jvm, { dataDir, properties: brokerProperties(dataDir) });
  for (const script of scripts) {
    await t.test(script.name, async () => expectAsRecorded(script, await transcribe(script, broker)));
  }
  await t.test('advertises the recorded versions', async () => {
    for (const [listener, port] of [
      ['broker', broker.port],
      ['controller', broker.controllerPort],
    ] as const) {
      const lines = (await advertisedApis(port)).map(showRange);
      if (isUpdating) recordApis(listener, lines);
      else assert.deepEqual(lines, recordedApis(listener));
    }
  });
});
