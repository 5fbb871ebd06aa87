import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Logger, silentLogger } from '@skarab/base';
import { type AnyControllerCall, createControllerApi } from '@skarab/metadata';
import {
  ErrorCode,
  newAclCreation,
  newAlterUserScramCredentialsRequest,
  newCreateAclsRequest,
  newCreateDelegationTokenRequest,
  newElectLeadersRequest,
  newIncrementalAlterConfigsRequest,
  newIncrementalAlterConfigsRequestAlterableConfig,
  newIncrementalAlterConfigsRequestAlterConfigsResource,
  newRenewDelegationTokenRequest,
} from '@skarab/protocol';
import { withChangeLog } from './change-log.ts';

const origin = { principal: { type: 'User', name: 'alice' }, host: '10.1.2.3', clientId: 'app' };
const access = { reasonForbidden: () => null, forwarded: true };

/** Returns a controller that responds with `response`, and the lines that it logs. */
function controllerWith(response: object) {
  const lines: unknown[] = [];
  const logger: Logger = { ...silentLogger, info: (fields, text) => lines.push({ text, ...fields }) };
  const respond: AnyControllerCall = async () => response;
  return {
    lines,
    controller: withChangeLog(
      createControllerApi(() => respond),
      logger,
    ),
  };
}

test('logs who changed which configurations, without their values', async () => {
  const results = [ErrorCode.NONE, ErrorCode.INVALID_CONFIG].map((errorCode, i) => ({
    errorCode,
    errorMessage: null,
    resourceType: 2,
    resourceName: ['good', 'bad'][i],
  }));
  const { lines, controller } = controllerWith({ responses: results });

  const resources = ['good', 'bad'].map((resourceName) =>
    newIncrementalAlterConfigsRequestAlterConfigsResource({
      resourceType: 2,
      resourceName,
      configs: [newIncrementalAlterConfigsRequestAlterableConfig({ name: 'retention.ms', value: '5' })],
    }),
  );
  const context = { requestVersion: 1, origin };
  await controller.incrementalAlterConfigs(context, newIncrementalAlterConfigsRequest({ resources }), access);

  const validated = newIncrementalAlterConfigsRequest({ resources, validateOnly: true });
  await controller.incrementalAlterConfigs(context, validated, access);
  assert.deepEqual(lines, [
    { text: 'configurations changed', by: 'User:alice', from: '10.1.2.3', changes: 'good: retention.ms' },
  ]);
});

test('logs what an ACL allows or denies', async () => {
  const { lines, controller } = controllerWith({ results: [{ errorCode: ErrorCode.NONE, errorMessage: null }] });
  const resource = { resourceType: 3, resourcePatternType: 4, resourceName: 'app-' };
  const creation = newAclCreation({ ...resource, principal: 'User:bob', host: '*', operation: 3, permissionType: 2 });
  await controller.createAcls({ requestVersion: 3, origin }, newCreateAclsRequest({ creations: [creation] }));
  const changes = 'DENY READ to User:bob from * on GROUP:PREFIXED:app-';
  assert.deepEqual(lines, [{ text: 'ACLs created', by: 'User:alice', from: '10.1.2.3', changes }]);
});

test('logs nothing if nothing has changed', async () => {
  const { lines, controller } = controllerWith({
    results: [{ user: 'bob', errorCode: ErrorCode.RESOURCE_NOT_FOUND, errorMessage: null }],
  });
  await controller.alterUserScramCredentials({ requestVersion: 0, origin }, newAlterUserScramCredentialsRequest());
  assert.deepEqual(lines, []);
});

test('logs who requested elections and delegation tokens, but not the tokens', async () => {
  const context = { requestVersion: 1, origin };
  const partitionResult = [ErrorCode.NONE, ErrorCode.ELECTION_NOT_NEEDED].map((errorCode, partitionId) => ({
    partitionId,
    errorCode,
    errorMessage: null,
  }));
  const elections = controllerWith({ replicaElectionResults: [{ topic: 'orders', partitionResult }] });
  await elections.controller.electLeaders(context, newElectLeadersRequest({ electionType: 1 }));

  const tokens = controllerWith({
    errorCode: ErrorCode.NONE,
    tokenId: 'id',
    principalType: 'User',
    principalName: 'bob',
    expiryTimestampMs: 0n,
    hmac: Buffer.from('secret'),
  });
  await tokens.controller.createDelegationToken(context, newCreateDelegationTokenRequest());
  await tokens.controller.renewDelegationToken(context, newRenewDelegationTokenRequest());

  const author = { by: 'User:alice', from: '10.1.2.3' };
  assert.deepEqual(
    [...elections.lines, ...tokens.lines],
    [
      { text: 'leader elections requested', ...author, changes: 'orders-0 (unclean)' },
      { text: 'delegation token created', ...author, changes: 'id for User:bob' },
      { text: 'delegation token renewed', ...author, changes: 'valid until 1970-01-01T00:00:00.000Z' },
    ],
  );
});
