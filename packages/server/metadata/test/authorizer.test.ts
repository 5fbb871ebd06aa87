/** Compares the decisions about random actions with random ACLs with those of Kafka's StandardAuthorizer. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { type AclOperation, aclNames, type RequestDetails, type ResourceType } from '@skarab/security';
import { recordedOutput } from '../../../../tests/harness/recordings.ts';
import { StandardAuthorizer } from '../src/core/authorizer/standard-authorizer.ts';
import type { StandardAcl } from '../src/core/image/acls-image.ts';
import { PersistentMap } from '../src/core/persistent-map.ts';

const { OPERATIONS, PATTERN_TYPES, PERMISSION_TYPES, RESOURCE_TYPES } = aclNames;
const WORLDS = 800;
const ACTIONS = 25;
const request: RequestDetails = {
  apiKey: 0,
  apiVersion: 0,
  correlationId: 0,
  clientId: 'client',
  listenerName: 'PLAINTEXT',
  securityProtocol: 'PLAINTEXT',
  connectionId: '1',
  clientSoftware: { name: 'unknown', version: 'unknown' },
};

test('decides like Kafka’s StandardAuthorizer', async (t) => {
  const random = seededRandom(7);
  const oneOf = <Value>(values: readonly Value[]): Value => values[random.int(values.length)]!;
  const operations = OPERATIONS.slice(3) as AclOperation[];
  const types = ['TOPIC', 'GROUP'] as ResourceType[];
  const names = ['a', 'ab', 'abc', 'b'];
  const hosts = ['10.0.0.1', '10.0.0.2', '10.0.0.255', '200.1.0.0', '0:0:0:0:0:0:0:1', '2001:db8:0:0:0:0:0:7'];
  // Invalid ranges can be in a cluster that an older release has run.
  const ranges = [
    ...['10.0.0.0/8', '10.0.0.1/31', '10.0.0.2/32', '10.0.0.77/24', '0.0.0.0/0', '128.0.0.0/1', '010.0.0.0/30'],
    ...['::/0', '::1/128', '2001:DB8::/32', '2001:db8::8/125', '[2001:db8::]/64'],
    ...['10.0.0.0/33', '10.0.0/8', '::ffff:10.0.0.0/104', '::/129', '/'],
  ];

  const randomAcl = (): StandardAcl => ({
    resourceType: RESOURCE_TYPES.indexOf(oneOf(types)),
    resourceName: oneOf([...names, '*']),
    patternType: PATTERN_TYPES.indexOf(oneOf(['LITERAL', 'PREFIXED'])),
    principal: oneOf(['User:alice', 'User:bob', 'User:*']),
    host: oneOf([oneOf(hosts), oneOf(ranges), oneOf(ranges), '*', '*']),
    operation: OPERATIONS.indexOf(oneOf(['ALL', 'READ', 'WRITE', 'ALTER', 'ALTER_CONFIGS', ...operations])),
    permissionType: PERMISSION_TYPES.indexOf(oneOf(['ALLOW', 'ALLOW', 'DENY'])),
  });

  const lines: string[][] = [];
  const ours: string[] = [];

  for (let world = 0; world < WORLDS; world++) {
    const allowsWithoutAcl = oneOf([true, false]);
    lines.push(['config', 'User:root', String(allowsWithoutAcl)]);
    let acls = PersistentMap.empty<StandardAcl>();

    for (let i = random.int(9); i > 0; i--) {
      const acl = randomAcl();
      const id = Object.values(acl).join();
      if (acls.get(id) !== undefined) continue;
      acls = acls.set(id, acl);
      const { resourceType, resourceName, patternType, principal, host, operation, permissionType } = acl;
      const resource = [RESOURCE_TYPES[resourceType]!, resourceName, PATTERN_TYPES[patternType]!];
      lines.push(['acl', ...resource, principal, host, OPERATIONS[operation]!, PERMISSION_TYPES[permissionType]!]);
    }

    const image = { acls };
    const superUsers = new Set(['User:root']);
    const authorizer = new StandardAuthorizer({ acls: () => image, superUsers, allowsWithoutAcl });

    for (let i = 0; i < ACTIONS; i++) {
      const [resourceType, resourceName, operation] = [oneOf(types), oneOf(names), oneOf(operations)];
      const [name, host] = [oneOf(['alice', 'alice', 'bob', 'carol', 'root']), oneOf(hosts)];
      lines.push(['action', resourceType, resourceName, operation, name, host]);

      const action = {
        principal: { type: 'User', name },
        host,
        operation,
        resourceType,
        request,
        audit: 'never',
      } as const;
      ours.push(`${authorizer.authorize({ ...action, resourceName })} ${authorizer.authorizeByResourceType(action)}`);
    }
  }

  const input = lines.map((line) => `${line.join('\t')}\n`).join('');
  const theirs = await recordedOutput(t, new URL('AuthorizerOracle.java', import.meta.url), input);
  assert.equal(theirs.length, ours.length);
  const questions = lines.flatMap((line, at) => (line[0] === 'action' ? [at] : []));
  const different = ours.findIndex((decision, i) => decision !== theirs[i]);
  if (different < 0) return;
  const at = questions[different]!;
  const begin = lines.findLastIndex((line, i) => i < at && line[0] === 'config');
  const world = lines.slice(begin, at + 1).filter((line, i, all) => line[0] !== 'action' || i === all.length - 1);
  assert.fail(
    `JVM: ${theirs[different]}, Skarab: ${ours[different]} for\n${world.map((line) => line.join(' ')).join('\n')}`,
  );
});
