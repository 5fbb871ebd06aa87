/**
 * Skarab responds as JVM Kafka to every request of the scripts; whole responses are compared. See transcript/script.ts.
 */
// Needs bash, because it runs the scripts in bin/.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scratchDirectory, skarab, startBroker } from '../../../../tests/harness/raw-client/brokers.ts';
import { brokerProperties, scripts } from './scripts/index.ts';
import { advertisedApis, recordedApis, showRange } from './transcript/api-table.ts';
import { expectAsJvm, transcribe } from './transcript/script.ts';

/** Advertised for old clients, but not served: ProduceRequest begins at version 3. */
const ADVERTISED_ONLY = new Set(['Produce v0', 'Produce v1', 'Produce v2']);

test('responds as JVM Kafka', async (t) => {
  const dataDir = await scratchDirectory(t);
  const broker = await startBroker(t, skarab, { dataDir, properties: brokerProperties(dataDir) });
  const called = new Set<string>();
  for (const script of scripts) {
    await t.test(script.name, async () => expectAsJvm(script, await transcribe(script, broker, called)));
  }

  const advertised = await advertisedApis(broker.port);
  await t.test('advertises the same APIs and versions as JVM Kafka, on both listeners', async () => {
    assert.deepEqual(advertised.map(showRange), recordedApis('broker'));
    assert.deepEqual((await advertisedApis(broker.controllerPort)).map(showRange), recordedApis('controller'));
  });

  await t.test('has a script for every advertised version', () => {
    const versions = advertised.flatMap(({ name, min, max }) =>
      Array.from({ length: max - min + 1 }, (_, i) => `${name} v${min + i}`),
    );
    const missing = versions.filter((version) => !called.has(version) && !ADVERTISED_ONLY.has(version));
    assert.deepEqual(missing, []);
  });
});
