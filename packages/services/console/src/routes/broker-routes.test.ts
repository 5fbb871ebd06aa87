import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Disk } from '../api/cluster.ts';
import type { ClusterView } from '../host/cluster-view.ts';
import { describeDisks } from './broker-routes.ts';

test('the content of a log directory that has failed is unknown, and not 0', async () => {
  const dirs = [{ replicas: [] }, { replicas: [], error: new Error('failed') }];
  const view = { logDirs: async () => new Map([[1, dirs]]) } as unknown as ClusterView;
  const [empty, failed] = (await describeDisks(view)).get(1) as Disk[];
  assert.deepEqual(
    [empty!.size, empty!.replicaCount, failed!.size, failed!.replicaCount],
    [0, 0, undefined, undefined],
  );
});
