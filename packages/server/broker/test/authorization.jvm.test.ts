/** testdata/authorization.txt contains the error codes of JVM Kafka. `npm test -- --record FILE` rewrites it. */
import { test } from 'node:test';
import { requireKafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { startBroker } from '../../../../tests/harness/raw-client/brokers.ts';
import { authorizationProperties, authorizationScript } from './authorization/authorization-script.ts';
import { expectAsRecorded, transcribe } from './transcript/script.ts';

test('JVM Kafka allows and denies every API as recorded', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const broker = await startBroker(t, jvm, { properties: authorizationProperties() });
  expectAsRecorded(authorizationScript, await transcribe(authorizationScript, broker));
});
