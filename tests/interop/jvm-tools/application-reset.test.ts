/**
 * kafka-streams-application-reset resets the offsets and deletes the internal topics of a Kafka Streams application, as
 * with JVM Kafka.
 */
import { test } from 'node:test';
import { compareWithJvm, type Session } from './transcript.ts';

const INTERNAL = ['app-store-changelog', 'app-store-repartition'];
const reset = 'streams-application-reset';

/** Creates the topics and offsets that an application leaves after reading two topics. */
async function prepareApplication(s: Session): Promise<void> {
  for (const topic of ['lines', 'between', ...INTERNAL])
    await s.tool('topics', `--create --topic ${topic} --partitions 2`);
  for (const topic of ['lines', 'between']) {
    await s.tool('console-producer', `--topic ${topic} --property parse.key=true`, { input: 'k\ta\nk\tb\nk\tc\n' });
    await s.tool(
      'console-consumer',
      `--topic ${topic} --group app --from-beginning --max-messages 3 --timeout-ms 10000`,
    );
  }
}

const describe = (s: Session): Promise<unknown> =>
  s.tool('consumer-groups', '--describe --group app --offsets', { sorted: true, mask: [[/ +/g, ' ']] });

test('resets an application as with JVM Kafka', (t) =>
  compareWithJvm(t, async (s) => {
    await prepareApplication(s);
    await describe(s);
    const sorted = { sorted: true };
    await s.tool(reset, '--application-id app --input-topics lines --dry-run', sorted);
    await describe(s);
    await s.tool(reset, '--application-id app --input-topics lines', sorted);
    await describe(s);
    await s.tool('topics', '--list');
    for (const how of ['--to-latest', '--shift-by -1', '--to-offset 2', '--by-duration PT1H', '--to-earliest'])
      await s.tool(reset, `--application-id app --input-topics lines,between ${how}`, sorted);
    await describe(s);
    await s.tool(reset, '--application-id app --input-topics nowhere', sorted);
    await s.tool(reset, '--application-id app --input-topics lines --internal-topics lines', sorted);
    await s.tool(reset, '--application-id unknown --input-topics lines', sorted);
  }));
