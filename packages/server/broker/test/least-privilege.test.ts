/** As in Kafka, the principal of a broker needs no permission on the cluster other than CLUSTER_ACTION. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ApiKey,
  type CreateAclsResponse,
  type DescribeQuorumResponse,
  ErrorCode,
  newAclCreation,
  newCreateAclsRequest,
  newDescribeQuorumRequest,
} from '@skarab/protocol';
import { CLUSTER_NAME } from '@skarab/security';
import { startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';
import { freePort } from '../../../../tests/harness/ports.ts';
import { RawClient } from '../../../../tests/harness/raw-client/raw-client.ts';

const [CLUSTER, LITERAL, CLUSTER_ACTION, ALLOW] = [4, 3, 9, 3];
const SHARED = {
  'log.dirs': '/data',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  // The first ACL on the cluster then denies all other operations on it.
  'allow.everyone.if.no.acl.found': 'true',
};

test('a broker starts with CLUSTER_ACTION alone', async (t) => {
  const first = await startInMemoryNode('/data', SHARED);
  t.after(() => first.stop());
  const client = await RawClient.connect(first.port);
  t.after(() => client.close());

  const resource = { resourceType: CLUSTER, resourceName: CLUSTER_NAME, resourcePatternType: LITERAL };
  const entry = { principal: 'User:ANONYMOUS', host: '*', operation: CLUSTER_ACTION, permissionType: ALLOW };
  const creations = [newAclCreation({ ...resource, ...entry })];
  await client.call<CreateAclsResponse>(ApiKey.CREATE_ACLS, 3, newCreateAclsRequest({ creations }));
  const { errorCode } = await client.call<DescribeQuorumResponse>(
    ApiKey.DESCRIBE_QUORUM,
    2,
    newDescribeQuorumRequest(),
  );
  assert.equal(errorCode, ErrorCode.CLUSTER_AUTHORIZATION_FAILED);

  const listeners = `PLAINTEXT://127.0.0.1:${await freePort()}`;
  const second = await startInMemoryNode('/data', {
    ...SHARED,
    'process.roles': 'broker',
    'node.id': '2',
    listeners,
    'advertised.listeners': listeners,
    'controller.quorum.bootstrap.servers': `127.0.0.1:${first.controllerPort}`,
  });
  await second.stop();
});
