/**
 * Compares this controller with the JVM's. `--record` stores the JVM's results for controller.test.ts.
 *
 * SEED, STEPS and RELEASES in the environment select other random requests.
 */
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { requireKafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { SEED } from '../../../../tests/harness/seeds.ts';
import { Cluster } from './controllers/cluster.ts';
import { ComparedControllers, type ReferenceController } from './controllers/compared-controllers.ts';
import { runFuzzer } from './controllers/fuzzer.ts';
import { JvmController } from './controllers/jvm-controller.ts';
import { otherScenarios } from './controllers/other-scenarios.ts';
import { RecordingController } from './controllers/recorded-controller.ts';
import { topicScenarios } from './controllers/topic-scenarios.ts';

/** Controllers don't register themselves before 3.7. */
const registersControllers = (release: string): boolean => Number(release.split('.')[1]) >= 7 || release >= '4';

test('handles the scripted scenarios like the JVM', async (t) => {
  const controllers = await compared(t, '4.4', 'scenarios.txt');
  if (controllers === undefined) return;
  const cluster = new Cluster(controllers);
  for (const { name, run } of [...topicScenarios, ...otherScenarios]) await t.test(name, () => run(cluster));
  await controllers.compareLogs();
});

for (const release of (process.env['RELEASES'] ?? '4.4,3.5').split(',')) {
  test(`handles random requests at ${release} like the JVM`, async (t) => {
    const seed = SEED;
    const steps = Number(process.env['STEPS'] ?? 150);
    t.diagnostic(`SEED=${seed} STEPS=${steps}`);
    const controllers = await compared(t, release, `random-${release}.txt`);
    if (controllers === undefined) return;
    await runFuzzer(controllers, seededRandom(seed), steps);
    await controllers.compareLogs();
  });
}

async function compared(t: TestContext, release: string, file: string): Promise<ComparedControllers | undefined> {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return undefined;
  const theirs = await JvmController.start(jvm, release, registersControllers(release));
  t.after(() => theirs.stop());
  const path = join(import.meta.dirname, 'testdata', 'controller', file);
  const reference: ReferenceController =
    process.env['SKARAB_RECORD'] === '1' ? new RecordingController(theirs, path) : theirs;
  return ComparedControllers.start(reference, release);
}
