/**
 * Listeners that are added and removed while the broker runs. `tests/interop/security/reload.test.ts` compares them
 * with JVM Kafka.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { ConfigResourceType } from '@skarab/config';
import {
  incrementalAlterConfigsApi,
  newIncrementalAlterConfigsRequest,
  newIncrementalAlterConfigsRequestAlterableConfig,
  newIncrementalAlterConfigsRequestAlterConfigsResource,
} from '@skarab/protocol';
import { until } from '../../../../../tests/harness/eventually.ts';
import { startInMemoryNode } from '../../../../../tests/harness/in-memory-node.ts';
import { freePort } from '../../../../../tests/harness/ports.ts';
import { connect } from '../replication/test-producer.ts';

test('opens an added listener once its port is free, and closes a removed one', async (t) => {
  const node = await startInMemoryNode('/memory', {
    'log.dirs': '/memory',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,ADDED:PLAINTEXT',
  });
  t.after(() => node.stop());
  const host = '127.0.0.1';
  const connection = await connect({ host, port: node.port });
  t.after(() => connection.close());
  const given = `PLAINTEXT://${host}:${node.port},CONTROLLER://${host}:${node.controllerPort}`;

  const useListeners = async (value: string): Promise<void> => {
    const configs = [newIncrementalAlterConfigsRequestAlterableConfig({ name: 'listeners', value })];
    const resource = { resourceType: ConfigResourceType.BROKER, resourceName: '1', configs };
    const resources = [newIncrementalAlterConfigsRequestAlterConfigsResource(resource)];
    const response = await connection.send(
      incrementalAlterConfigsApi,
      newIncrementalAlterConfigsRequest({ resources }),
    );
    assert.equal(response.responses[0]?.errorCode, 0, response.responses[0]?.errorMessage ?? '');
  };
  const port = await freePort();

  const untilServed = async (isServed: boolean): Promise<void> => {
    const isOpen = (): Promise<boolean> =>
      connect({ host, port }).then(
        (added) => {
          added.close();
          return true;
        },
        () => false,
      );
    await until(async () => (await isOpen()) === isServed);
  };

  const other = createServer((socket) => socket.destroy()).listen(port, host);
  await once(other, 'listening');
  await useListeners(`${given},ADDED://${host}:${port}`);
  await untilServed(false);
  other.close();
  await once(other, 'close');
  await useListeners(given);
  await useListeners(`${given},ADDED://${host}:${port}`);
  await untilServed(true);
  await useListeners(given);
  await untilServed(false);
});
