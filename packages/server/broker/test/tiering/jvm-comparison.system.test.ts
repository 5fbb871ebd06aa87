/** Compares the configurations and the offsets of tiered topics with JVM Kafka and Aiven's plugin. */
// Needs bash, because it runs the scripts in bin/.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  connectTo,
  type Distribution,
  scratchDirectory,
  skarab,
  startBroker,
} from '../../../../../tests/harness/raw-client/brokers.ts';
import { recordedFromJvm } from '../../../../../tests/harness/recordings.ts';
import { aivenBrokerProperties } from '../../../../../tests/harness/tiered/aiven-plugin.ts';
import { requireThirdParty } from '../../../../../tests/interop/harness.ts';
import { TieringScript } from './jvm-script.ts';

const refusals = (name: string, value: number): string[][] =>
  ['broker', 'cluster'].map((level) => [
    `alter ${level}: ${name}=${value}`,
    `INVALID_REQUEST Cannot update these configs dynamically: [${name}]`,
  ]);

/** Where Skarab deliberately differs, with its own responses. */
const DIFFERENCES: Readonly<Record<string, string>> = {
  // Kafka stores these unchecked, although a running broker does not apply them.
  ...Object.fromEntries(refusals('rsm.config.chunk.size', 8192)),
  ...Object.fromEntries(refusals('rlmm.config.remote.log.metadata.topic.num.partitions', 5)),
  // Kafka looks for the largest timestamp only in local segments.
  'only remote: offset for -3': 'NONE 5 at 1700000000005 in epoch 0',
  // Kafka does not copy the local segments again whose copies it has deleted. Local retention then loses the offsets 8
  // to 19.
  'enabled again: fetch from 9': 'NONE from 8 of 8 26 26',
  'enabled again: offset for 0': 'NONE 8 at 1700000000008 in epoch 0',
  'enabled again: offset for 1700000000007': 'NONE 8 at 1700000000008 in epoch 0',
};

async function notesOf(t: TestContext, distribution: Distribution, classPath: string) {
  const root = await scratchDirectory(t);
  const properties = {
    ...aivenBrokerProperties(classPath, root, { 'storage.aws.secret.access.key': 'secret-of-the-bucket' }),
    'remote.log.manager.task.interval.ms': '100',
    'log.retention.check.interval.ms': '100',
  };
  const broker = await startBroker(t, distribution, { properties });
  const script = new TieringScript(await connectTo(t, broker.port), root);
  await script.run();
  await broker.kill();
  return script.notes;
}

test('validates the configurations of tiered storage, and lists offsets in every phase, as JVM Kafka does', async (t) => {
  const inputs = [new URL('jvm-script.ts', import.meta.url), notesOf];
  const theirs = await recordedFromJvm(t, inputs, async (jvm) =>
    notesOf(t, jvm, (await requireThirdParty({ skip: (reason) => assert.fail(reason) }, 'aiven'))!.aiven),
  );
  const ours = await notesOf(t, skarab, '/no/plugin/*');
  assert.deepEqual(ours, { ...theirs, ...DIFFERENCES });
  assert.doesNotMatch(JSON.stringify(ours), /secret-of-the-bucket/);
});
