/**
 * Sends the requests of all access rules to both listeners, each as a user without ACLs, as users with a part of the
 * ACLs, and as one with all of them. Records the error codes, whether lists have elements, and the denials in the audit
 * log.
 */
import { readFile } from 'node:fs/promises';
import {
  ApiKey,
  apiCodecs,
  apiInfo,
  type CreateTopicsResponse,
  type DescribeAclsResponse,
  type DescribeDelegationTokenResponse,
  ErrorCode,
  errorName,
  type FindCoordinatorResponse,
  newAclCreation,
  newCreatableTopic,
  newCreateAclsRequest,
  newCreateDelegationTokenRequest,
  newCreateTopicsRequest,
  newDescribeAclsRequest,
  newDescribeDelegationTokenRequest,
  newFindCoordinatorRequest,
  newMetadataRequest,
  newMetadataRequestTopic,
} from '@skarab/protocol';
import { CLUSTER_NAME } from '@skarab/security';
import { until } from '../../../../../tests/harness/eventually.ts';
import { waitForTopics } from '../../../../../tests/harness/raw-client/brokers.ts';
import { ConnectionClosed } from '../../../../../tests/harness/raw-client/raw-client.ts';
import {
  type AccessRule,
  type Acl,
  accessRules,
  type ListenerKind,
} from '../../../../../tools/api-access/access-rules.ts';
import { TOKEN_SECRET } from '../scripts/tokens.ts';
import type { Recorder } from '../transcript/recorder.ts';
import type { Script, Target } from '../transcript/script.ts';
import { denialsIn, LAST_TOPIC } from './denials.ts';
import { PASSWORD, Users } from './users.ts';

export const ADMIN = 'admin';
const LISTENERS = ['broker', 'controller'] as const;
const OPERATIONS = [
  '',
  '',
  'ALL',
  'READ',
  'WRITE',
  'CREATE',
  'DELETE',
  'ALTER',
  'DESCRIBE',
  'CLUSTER_ACTION',
  'DESCRIBE_CONFIGS',
  'ALTER_CONFIGS',
  'IDEMPOTENT_WRITE',
  'CREATE_TOKENS',
  'DESCRIBE_TOKENS',
  'TWO_PHASE_COMMIT',
];
const RESOURCES = ['', '', 'TOPIC', 'GROUP', 'CLUSTER', 'TRANSACTIONAL_ID', 'DELEGATION_TOKEN', 'USER'];
const [LITERAL, ALLOW, ANY] = [3, 3, 1];
/** Errors of coordinators that are still starting. */
const TRANSIENT = /COORDINATOR_|NOT_COORDINATOR/;

/** The sets of ACLs that the rules need: none, each alternative, and the beginning of each. */
export const aclSets: readonly string[] = [
  ...new Set(['', ...accessRules.flatMap(({ needs }) => needs.flatMap((acls) => beginningsOf(acls)))]),
];

function beginningsOf(acls: readonly Acl[]): string[] {
  return acls.map((_, i) => acls.slice(0, i + 1).join(' + '));
}

export const userOf = (acls: string): string => `u${aclSets.indexOf(acls)}`;

/** Returns the configuration of the broker: SASL/PLAIN on both listeners, a user for each set of ACLs. */
export function authorizationProperties(): Record<string, string> {
  const users = [ADMIN, ...aclSets.map(userOf)].map((user) => `user_${user}="${PASSWORD}"`).join(' ');
  const module = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
  const jaas = `${module} username="${ADMIN}" password="${PASSWORD}" ${users};`;
  return {
    'listener.security.protocol.map': 'CONTROLLER:SASL_PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'sasl.mechanism.controller.protocol': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config': jaas,
    'listener.name.controller.plain.sasl.jaas.config': jaas,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': `User:${ADMIN}`,
    'delegation.token.secret.key': TOKEN_SECRET,
  };
}

/** Creates the topic `t` and the coordinators' topics. Returns the ID of `t`. */
export async function createTopics(users: Users): Promise<string> {
  const client = await users.client('broker', ADMIN);
  const topic = newCreatableTopic({ name: 't', numPartitions: 1, replicationFactor: 1 });
  const request = newCreateTopicsRequest({ topics: [topic], timeoutMs: 10_000 });
  const { topics } = await client.call<CreateTopicsResponse>(ApiKey.CREATE_TOPICS, 7, request);
  const topicId = topics[0]!.topicId;
  await waitForTopics(client, { t: 1 });
  for (const [keyType, key] of ['g', 'x', `g:${topicId}:0`].entries()) {
    await until(
      async () => {
        const find = newFindCoordinatorRequest({ keyType, coordinatorKeys: [key] });
        const found = await client.call<FindCoordinatorResponse>(ApiKey.FIND_COORDINATOR, 6, find);
        return found.coordinators[0]?.errorCode === ErrorCode.NONE;
      },
      { what: () => `no coordinator for ${key}` },
    );
  }
  return topicId;
}

/** Creates a delegation token of the user `owner`, and waits until the broker knows it. */
async function createToken(users: Users): Promise<void> {
  const client = await users.client('broker', ADMIN);
  const owner = { ownerPrincipalType: 'User', ownerPrincipalName: 'owner' };
  const request = newCreateDelegationTokenRequest({ ...owner, maxLifetimeMs: 600_000n });
  await client.call(ApiKey.CREATE_DELEGATION_TOKEN, 3, request);
  await until(
    async () => {
      const describe = newDescribeDelegationTokenRequest({ owners: null });
      const { tokens } = await client.call<DescribeDelegationTokenResponse>(
        ApiKey.DESCRIBE_DELEGATION_TOKEN,
        3,
        describe,
      );
      return tokens.length > 0;
    },
    { what: () => 'the token is missing' },
  );
}

async function createAcls(users: Users): Promise<void> {
  const creations = aclSets.flatMap((set) =>
    (set === '' ? [] : set.split(' + ')).map((acl) => {
      const [operation = '', resource = ''] = acl.split(' ');
      return newAclCreation({
        resourceType: RESOURCES.indexOf(resource),
        resourceName: resource === 'CLUSTER' ? CLUSTER_NAME : '*',
        resourcePatternType: LITERAL,
        principal: `User:${userOf(set)}`,
        host: '*',
        operation: OPERATIONS.indexOf(operation),
        permissionType: ALLOW,
      });
    }),
  );

  await (await users.client('broker', ADMIN)).call(ApiKey.CREATE_ACLS, 3, newCreateAclsRequest({ creations }));
  const all = { resourceTypeFilter: ANY, resourceNameFilter: null, patternTypeFilter: ANY, principalFilter: null };
  const request = newDescribeAclsRequest({ ...all, hostFilter: null, operation: ANY, permissionType: ANY });

  for (const listener of LISTENERS) {
    await until(
      async () => {
        const client = await users.client(listener, ADMIN);
        const { resources } = await client.call<DescribeAclsResponse>(ApiKey.DESCRIBE_ACLS, 3, request);
        return resources.flatMap(({ acls }) => acls).length === creations.length;
      },
      { what: () => `ACLs are missing at the ${listener}` },
    );
  }
}

/** Returns the error codes of a response, and for lists without errors whether they have elements. */
function outcomeOf(response: object): string {
  const codes = new Set<string>();
  const collect = (value: unknown): boolean => {
    if (Array.isArray(value)) return value.map(collect).includes(true);
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return false;
    let hasCode = false;
    for (const [name, field] of Object.entries(value)) {
      const isCode = /errorCode$/i.test(name);
      if (isCode) codes.add(errorName(field as number));
      hasCode = collect(field) || isCode || hasCode;
    }
    return hasCode;
  };

  collect(response);
  const details: string[] = [];
  for (const [name, field] of Object.entries(response)) {
    if (Array.isArray(field) && !collect(field)) details.push(`${field.length === 0 ? 'no' : 'some'} ${name}`);
    if (name.endsWith('AuthorizedOperations')) details.push(`${name} ${field}`);
  }

  return [...codes, ...details].join(', ');
}

async function attempt(users: Users, listener: ListenerKind, acls: string, rule: AccessRule, topicId: string) {
  const { apiKey, fields } = rule;
  const { validVersions, latestVersionUnstable } = apiInfo(apiKey)!;
  const version = rule.version ?? validVersions.max - (latestVersionUnstable ? 1 : 0);
  const unique = `${listener}-${userOf(acls)}-${accessRules.indexOf(rule)}`;
  const given = typeof fields === 'function' ? fields({ listener, topicId, unique }) : fields;
  const request = { ...apiCodecs.get(apiKey)!.request.create(), ...given };
  let outcome = '';

  await until(
    async () => {
      const client = await users.client(listener, userOf(acls));
      try {
        outcome = outcomeOf(await client.call(apiKey, version, request));
      } catch (error) {
        if (!(error instanceof ConnectionClosed))
          throw new Error(`${apiInfo(apiKey)?.name} of ${acls}`, { cause: error });
        outcome = 'connection closed';
      }
      return !TRANSIENT.test(outcome);
    },
    { what: () => `${apiInfo(apiKey)?.name} of ${acls} at the ${listener}: ${outcome}` },
  );

  return outcome;
}

/** Lines reach the file a little after their responses. Resolves once it has a denial that follows all others. */
async function awaitAuditLog(users: Users, logFile: string): Promise<void> {
  const client = await users.client('broker', userOf(''));
  const topics = [newMetadataRequestTopic({ name: LAST_TOPIC })];
  await client.call(ApiKey.METADATA, 12, newMetadataRequest({ topics, allowAutoTopicCreation: false }));
  await until(async () => (await readFile(logFile, 'utf8')).includes(LAST_TOPIC), {
    what: () => 'the audit log is incomplete',
  });
}

export const authorizationScript: Script = {
  name: 'authorization',
  differences: [
    {
      title: 'DeleteTopics in the audit log',
      reason: 'a topic that the client may not describe needs no second decision',
      ours: '["DESCRIBE TOPIC:none"]',
    },
    {
      title: 'InitProducerId in the audit log',
      reason: 'JVM Kafka rejects an idempotent producer without a line in the audit log',
      ours: '["WRITE TOPIC:*", "WRITE TRANSACTIONAL_ID:x"]',
    },
    {
      title: 'DescribeDelegationToken for other owners at the controller',
      reason:
        'JVM Kafka advertises the API on controller listeners, but fails there; Skarab responds as on broker listeners',
      ours: '{ no ACL: "NONE, no tokens", DESCRIBE DELEGATION_TOKEN: "NONE, some tokens", DESCRIBE_TOKENS USER: "NONE, some tokens" }',
    },
    {
      title: 'DescribeUserScramCredentials at the controller',
      reason:
        'JVM Kafka advertises the API on controller listeners, but fails there; Skarab responds as on broker listeners',
      ours: '{ no ACL: "CLUSTER_AUTHORIZATION_FAILED", DESCRIBE CLUSTER: "NONE, RESOURCE_NOT_FOUND" }',
    },
  ],
  run: (r, target) => attemptAll(r, target, createAcls),
};

/** `allow` gives each user its permissions. */
export async function attemptAll(r: Recorder, target: Target, allow: (users: Users) => Promise<void>): Promise<void> {
  const users = new Users(target);

  try {
    const topicId = await createTopics(users);
    await allow(users);
    await createToken(users);

    for (const rule of accessRules) {
      if (rule.fields === null) continue;
      const info = apiInfo(rule.apiKey)!;
      for (const listener of LISTENERS) {
        if (!info.listeners.includes(listener) || (rule.on ?? listener) !== listener) continue;
        const outcomes: Record<string, string> = {};
        for (const acls of new Set(['', ...rule.needs.flatMap(beginningsOf)])) {
          outcomes[acls === '' ? 'no ACL' : acls] = await attempt(users, listener, acls, rule, topicId);
        }
        r.note([info.name, rule.when, `at the ${listener}`].filter(Boolean).join(' '), outcomes);
      }
    }

    await awaitAuditLog(users, target.logFile!);
    for (const [request, denied] of denialsIn(target.logFile!)) r.note(`${request} in the audit log`, denied);
  } finally {
    users.close();
  }
}
