/**
 * Compares the share partition with the JVM's: the same fetches, acknowledgements, timeouts, dead letters and failed
 * writes must produce the same acquired records, persisted states, errors and offsets, step by step.
 *
 * SEEDS=500 runs more random tests.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requireKafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { seeds } from '../../../../tests/harness/seeds.ts';
import { runOracle } from './oracle/run-oracle.ts';
import { SharePartitionWorld } from './share-partition-world.ts';

test('random members match the JVM', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;

  const worlds = seeds(60).map((seed) => {
    const world = new SharePartitionWorld(seed);
    for (let step = 0; step < 200; step++) world.step();
    return world;
  });
  const steps = worlds.flatMap(({ steps: own }, index) => own.map((step) => ({ ...step, seed: index + 1 })));
  const commands = steps.map(({ command }) => command);
  const outputs = await runOracle(jvm, 'kafka.server.share.SharePartitionOracle', commands, 240_000);
  const broken = new Set<number>();
  let comparedCount = 0;

  for (const [index, { command, lines, seed, isBetterThanJvm }] of steps.entries()) {
    if (isBetterThanJvm) broken.add(seed);
    // The JVM threw an exception in the middle of an update, so its state is not comparable from here on.
    if (outputs[index]!.some((line) => line.startsWith('exception '))) broken.add(seed);
    if (broken.has(seed)) continue;
    assert.deepEqual(lines, outputs[index], `seed ${seed}, step ${index}: ${command.slice(0, 300)}`);
    comparedCount++;
  }

  t.diagnostic(`${comparedCount} steps compared; the JVM failed in ${broken.size} of ${worlds.length} random tests`);
  assert.ok(comparedCount > steps.length / 2);
});
