import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import type { ControllerApi } from '@skarab/metadata';
import { newBrokerHeartbeatRequest } from '@skarab/protocol';
import { withRepeatedHeartbeats } from './repeated-heartbeats.ts';

test('repeats a heartbeat while its response waits for a commit, and stops after the response', async () => {
  const clock = new ManualClock(0);
  const commit = Promise.withResolvers<string>();
  let received = 0;
  const processBrokerHeartbeat = (): Promise<string> => {
    received++;
    return commit.promise;
  };
  const controller = withRepeatedHeartbeats({ processBrokerHeartbeat } as unknown as ControllerApi, clock, 3000);
  const response = controller.processBrokerHeartbeat({ requestVersion: 2 }, newBrokerHeartbeatRequest());
  clock.advance(10_000);
  assert.equal(received, 4);
  commit.resolve('committed');
  assert.equal(await response, 'committed');
  clock.advance(10_000);
  assert.equal(received, 4);
});
