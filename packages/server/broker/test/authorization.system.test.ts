/** Skarab allows and denies requests as JVM Kafka, on both listeners. */
// Needs bash, because it runs the scripts in bin/.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { apis } from '@skarab/protocol';
import { skarab, startBroker } from '../../../../tests/harness/raw-client/brokers.ts';
import { accessRules } from '../../../../tools/api-access/access-rules.ts';
import { authorizationProperties, authorizationScript } from './authorization/authorization-script.ts';
import { expectAsJvm, transcribe } from './transcript/script.ts';

test('allows and denies every API as JVM Kafka', async (t) => {
  const broker = await startBroker(t, skarab, { properties: authorizationProperties() });
  expectAsJvm(authorizationScript, await transcribe(authorizationScript, broker));
});

test('every API has an access rule', () => {
  const ruled = new Set(accessRules.map(({ apiKey }) => apiKey));
  assert.deepEqual(
    apis.filter(({ key, listeners }) => listeners.length > 0 && !ruled.has(key)).map(({ name }) => name),
    [],
  );
});
