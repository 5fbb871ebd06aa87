/** The effects of dynamic configurations on a node with only the role of a controller. */
import assert from 'node:assert/strict';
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

test('a controller applies the dynamic configurations of all nodes and its own', async (t) => {
  const port = await freePort();
  const listener = `CONTROLLER://127.0.0.1:${port}`;
  const node = await startInMemoryNode('/memory', {
    'log.dirs': '/memory',
    'process.roles': 'controller',
    listeners: listener,
    'advertised.listeners': listener,
  });
  t.after(() => node.stop());
  const connection = await connect({ host: '127.0.0.1', port });
  t.after(() => connection.close());

  const alter = async (resourceName: string, value: string): Promise<void> => {
    const configs = [newIncrementalAlterConfigsRequestAlterableConfig({ name: 'max.connections.per.ip', value })];
    const resource = newIncrementalAlterConfigsRequestAlterConfigsResource({
      resourceType: ConfigResourceType.BROKER,
      resourceName,
      configs,
    });
    const request = newIncrementalAlterConfigsRequest({ resources: [resource] });
    const { responses } = await connection.send(incrementalAlterConfigsApi, request);
    assert.equal(responses[0]?.errorCode, 0, responses[0]?.errorMessage ?? '');
  };

  const isServed = (): Promise<boolean> =>
    connect({ host: '127.0.0.1', port }).then(
      (second) => {
        second.close();
        return true;
      },
      () => false,
    );

  await alter('', '1');
  await until(async () => !(await isServed()));
  await alter('1', '100');
  await until(isServed);
});
