import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ControllerApi } from '@skarab/metadata';
import { ApiError, ErrorCode, newBrokerHeartbeatRequest } from '@skarab/protocol';
import { routedController } from './routed-controller.ts';

const named = (name: string, error?: ErrorCode): ControllerApi =>
  ({
    processBrokerHeartbeat: () => (error === undefined ? Promise.resolve(name) : Promise.reject(new ApiError(error))),
  }) as unknown as ControllerApi;

const call = (controller: ControllerApi): Promise<unknown> =>
  controller.processBrokerHeartbeat({ requestVersion: 2 }, newBrokerHeartbeatRequest());

test('uses the local controller while it is active, otherwise the remote one', async () => {
  let isActive = true;
  const own = (): ControllerApi | undefined => (isActive ? named('own') : undefined);
  const controller = routedController({ own, remote: named('remote'), maxAttempts: 3 });
  assert.equal(await call(controller), 'own');
  isActive = false;
  assert.equal(await call(controller), 'remote');
});

test('retries with the other controller when the leadership moves', async () => {
  const controllers = [named('own', ErrorCode.NOT_CONTROLLER), undefined, named('own')];
  const remote = named('remote', ErrorCode.NOT_CONTROLLER);
  assert.equal(await call(routedController({ own: () => controllers.shift(), remote, maxAttempts: 3 })), 'own');
});

test('fails after the maximum number of attempts, and immediately after other errors', async () => {
  const inactive = named('own', ErrorCode.NOT_CONTROLLER);
  const exhausted = routedController({ own: () => inactive, remote: named('remote'), maxAttempts: 3 });
  await assert.rejects(call(exhausted), { code: 'NOT_CONTROLLER' });
  const failing = named('own', ErrorCode.STALE_BROKER_EPOCH);
  const failed = routedController({ own: () => failing, remote: named('remote'), maxAttempts: 3 });
  await assert.rejects(call(failed), { code: 'STALE_BROKER_EPOCH' });
});
