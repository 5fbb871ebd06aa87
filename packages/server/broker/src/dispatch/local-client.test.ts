import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StateError, silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import {
  ApiError,
  ErrorCode,
  type HeartbeatRequest,
  heartbeatApi,
  newHeartbeatRequest,
  newHeartbeatResponse,
} from '@skarab/protocol';
import { LocalClient } from './local-client.ts';
import type { RequestContext } from './request-context.ts';
import { ServedApis } from './served-apis.ts';

function clientOf(handle: (context: RequestContext, request: HeartbeatRequest) => object): LocalClient {
  const apis = new ServedApis(false);
  apis.register([{ api: heartbeatApi, handle } as never]);
  return new LocalClient(apis, 'PLAINTEXT', new ManualClock(0), silentLogger);
}

test('calls the handler with the latest version and full access', async () => {
  const client = clientOf((context, { groupId }) => {
    assert.equal(context.apiVersion, heartbeatApi.validVersions.max);
    assert.equal(context.isAuthorized('READ', 'GROUP', groupId), true);
    return newHeartbeatResponse({ errorCode: ErrorCode.REBALANCE_IN_PROGRESS });
  });
  const response = await client.call(heartbeatApi, newHeartbeatRequest({ groupId: 'a' }));
  assert.equal(response?.errorCode, ErrorCode.REBALANCE_IN_PROGRESS);
});

test('rejects with the error of the handler, and for an API that is not served', async () => {
  const client = clientOf(() => {
    throw new ApiError(ErrorCode.NOT_COORDINATOR);
  });
  await assert.rejects(client.call(heartbeatApi, newHeartbeatRequest({})), ApiError);
  const none = new LocalClient(new ServedApis(false), 'PLAINTEXT', new ManualClock(0), silentLogger);
  await assert.rejects(none.call(heartbeatApi, newHeartbeatRequest({})), StateError);
});
