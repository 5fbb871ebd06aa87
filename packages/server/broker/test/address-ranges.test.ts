/** An ACL with a CIDR range applies to the address of a real connection. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ApiKey,
  type CreateAclsResponse,
  ErrorCode,
  type MetadataResponse,
  newCreateAclsRequest,
  newMetadataRequest,
  newMetadataRequestTopic,
} from '@skarab/protocol';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';
import { ADMIN, authorizationProperties, userOf } from './authorization/authorization-script.ts';
import { Users } from './authorization/users.ts';

const [DENY, ALLOW] = [2, 3];

test('allows and denies a client by the range of its address', async (t) => {
  const node = await startInMemoryNode('/data', { ...authorizationProperties(), 'log.dirs': '/data' });
  const users = new Users(node);
  t.after(async () => {
    users.close();
    await node.stop();
  });

  const rules = [
    ['inside', '127.0.0.0/8', ALLOW],
    ['outside', '10.0.0.0/8', ALLOW],
    ['denied', '*', ALLOW],
    ['denied', '127.0.0.0/8', DENY],
  ] as const;
  const describeTopic = { resourceType: 2, resourcePatternType: 3, principal: 'User:*', operation: 8 };
  const creations = rules.map(([resourceName, host, permissionType]) => ({
    ...describeTopic,
    resourceName,
    host,
    permissionType,
  }));
  const admin = await users.client('broker', ADMIN);
  const { results } = await admin.call<CreateAclsResponse>(ApiKey.CREATE_ACLS, 3, newCreateAclsRequest({ creations }));
  assert.ok(results.every(({ errorCode }) => errorCode === ErrorCode.NONE));

  const client = await users.client('broker', userOf(''));
  const topics = ['inside', 'outside', 'denied'].map((name) => newMetadataRequestTopic({ name }));
  await eventually(async () => {
    const request = newMetadataRequest({ topics, allowAutoTopicCreation: false });
    const response = await client.call<MetadataResponse>(ApiKey.METADATA, 12, request);
    const visible = response.topics.filter(({ errorCode }) => errorCode !== ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    assert.deepEqual(
      visible.map(({ name }) => name),
      ['inside'],
    );
  });
});
