/** A worker's membership in its group, with a real coordinator and without connectors. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { resolveSettings } from '@skarab/config/settings';
import { startBroker } from '@skarab/testing';
import { until } from '../../../../tests/harness/eventually.ts';
import { connectorJob } from '../src/core/job.ts';
import { WorkerGroup } from '../src/herder/worker-group.ts';
import type { WorkerStores } from '../src/store/worker-stores.ts';
import { clusterSettings, taskSettings } from '../src/worker-settings.ts';

class CutOffGroup extends WorkerGroup {
  override get hasLostCoordinator(): boolean {
    return hasLostCoordinator;
  }
}

let hasLostCoordinator = false;

test('a worker that drops its jobs while its JoinGroup request claims them joins again', async () => {
  await using broker = await startBroker();
  const clock = new ManualClock(0);
  const settings = { ...resolveSettings(taskSettings, {}), ...resolveSettings(clusterSettings, {}) };
  const config = { offset: 0, jobsOffset: 0, jobs: () => [connectorJob('c')] };
  let whileJoining: (() => void) | undefined;

  const reachesConfig = async (): Promise<boolean> => {
    whileJoining?.();
    whileJoining = undefined;
    return true;
  };

  const jobCounts: number[] = [];
  const group: WorkerGroup = new CutOffGroup({
    kafka: await broker.client(),
    clock,
    logger: silentLogger,
    settings,
    stores: { config, reachesConfig } as unknown as WorkerStores,
    url: 'http://a/',
    settle: async () => {},
    onRebalanced: () => jobCounts.push(group.jobs().length),
  });
  await using _ = { [Symbol.asyncDispose]: () => group.close() };
  await until(() => jobCounts.length === 1);

  whileJoining = () => {
    hasLostCoordinator = true;
    clock.advance(settings.heartbeatIntervalMs);
    hasLostCoordinator = false;
  };
  config.offset = config.jobsOffset = 1;
  group.onConfigChanged();
  await until(() => jobCounts.length === 3);
  assert.deepEqual(jobCounts, [1, 0, 1]);
});
