import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KAFKA_VERSION } from '@skarab/base';
import { ConnectServer, parseWorkerOptions } from '@skarab/connect';
import { startBroker } from '@skarab/testing';
import { ConnectClient } from '../../../../tests/harness/connect/connect-client.ts';
import { startWorkerProcess, workerProperties } from '../../../../tests/harness/connect/worker-process.ts';
import { recordedFromJvm } from '../../../../tests/harness/recordings.ts';
import manifest from '../package.json' with { type: 'json' };
import { runScript } from './rest-script.ts';

test('responds to every call of the REST API as the JVM does', { timeout: 300_000 }, async (t) => {
  const expected = await recordedFromJvm(t, [new URL('./rest-script.ts', import.meta.url)], async (jvm) => {
    await using broker = await startBroker();
    const worker = await startWorkerProcess(jvm, workerProperties(broker.bootstrapServers));
    return await runScript(worker.rest, broker).finally(() => worker.stop('SIGKILL'));
  });
  await using broker = await startBroker();
  const properties = { ...workerProperties(broker.bootstrapServers), 'offset.flush.interval.ms': '50' };
  await using server = await ConnectServer.start({
    ...parseWorkerOptions(new Map(Object.entries(properties))),
    port: 0,
  });
  const responses = JSON.stringify(await runScript(new ConnectClient(server.url), broker));
  // Our plugins have the version of their package.
  assert.deepEqual(
    JSON.parse(responses.replace(`"default_value":"${manifest.version}"`, `"default_value":"${KAFKA_VERSION}"`)),
    expected,
  );
});
