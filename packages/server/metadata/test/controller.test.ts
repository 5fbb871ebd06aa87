/** Compares this controller with recorded results of the JVM's; see controller.jvm.test.ts. */
import { join } from 'node:path';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { Cluster } from './controllers/cluster.ts';
import { ComparedControllers } from './controllers/compared-controllers.ts';
import { runFuzzer } from './controllers/fuzzer.ts';
import { otherScenarios } from './controllers/other-scenarios.ts';
import { RecordedController } from './controllers/recorded-controller.ts';
import { topicScenarios } from './controllers/topic-scenarios.ts';

const recorded = (file: string): RecordedController =>
  new RecordedController(join(import.meta.dirname, 'testdata', 'controller', file));

test('handles the scripted scenarios like the recorded JVM', async (t) => {
  const controllers = await ComparedControllers.start(recorded('scenarios.txt'), '4.4');
  const cluster = new Cluster(controllers);
  for (const { name, run } of [...topicScenarios, ...otherScenarios]) await t.test(name, () => run(cluster));
  await controllers.compareLogs();
});

for (const release of ['4.4', '3.5']) {
  test(`handles random requests at ${release} like the recorded JVM`, async () => {
    const controllers = await ComparedControllers.start(recorded(`random-${release}.txt`), release);
    await runFuzzer(controllers, seededRandom(1), 150);
    await controllers.compareLogs();
  });
}
