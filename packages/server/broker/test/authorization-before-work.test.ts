/**
 * Every handler of both listeners checks the permissions of its client before it reads a file, calls a provider or
 * changes anything.
 */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { ApiKey, apiCodecs, apiInfo, ErrorCode, errorName } from '@skarab/protocol';
import { MemoryStorage } from '@skarab/storage';
import { quietPeriod } from '../../../../tests/harness/delays.ts';
import { startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';
import { RawClient } from '../../../../tests/harness/raw-client/raw-client.ts';
import { type AccessRule, accessRules, type ListenerKind } from '../../../../tools/api-access/access-rules.ts';
import { ADMIN, authorizationProperties, createTopics, userOf } from './authorization/authorization-script.ts';
import { Users } from './authorization/users.ts';

const LISTENERS = ['broker', 'controller'] as const;
const STRANGER = userOf('');
const SECRET = 'what-the-provider-returns';
/** Their responses leave out what the client may not see, and have no error. */
const FILTERING = /^(Metadata for all topics|ListGroups|ListTransactions|DescribeDelegationToken|DescribeCluster)/;

const storage = new MemoryStorage();
let providerCalls = 0;
const configProviders = () => {
  providerCalls++;
  return { get: () => SECRET };
};
const properties = { ...authorizationProperties(), 'log.dirs': '/data', 'metadata.max.idle.interval.ms': '0' };
const node = await startInMemoryNode('/data', properties, { storage, configProviders });
const users = new Users(node);
after(async () => {
  users.close();
  await node.stop();
});
const topicId = await createTopics(users);

async function call(listener: ListenerKind, user: string, apiKey: number, version: number, fields: object) {
  const client = await users.client(listener, user);
  return client.call<object>(apiKey, version, { ...apiCodecs.get(apiKey)!.request.create(), ...fields });
}

/** Returns the errors anywhere in a response. */
function errorsIn(value: unknown): { readonly name: string; readonly message: unknown }[] {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return [];
  const {
    partitionErrorCode = 0,
    errorCode = partitionErrorCode,
    errorMessage,
  } = value as { partitionErrorCode?: number; errorCode?: number; errorMessage?: unknown };
  const own = errorCode === 0 ? [] : [{ name: errorName(errorCode), message: errorMessage }];
  return [...own, ...Object.values(value).flatMap(errorsIn)];
}

/** Every change of a cluster is a record in one of its logs, except for the members of groups. */
async function state(): Promise<unknown> {
  const logs = storage.list('/data').filter(({ isDirectory }) => isDirectory);
  const segments = logs.flatMap(({ name }) =>
    storage.list(`/data/${name}`).map((file) => `/data/${name}/${file.name}`),
  );
  return {
    sizes: segments.filter((path) => path.endsWith('.log')).map((path) => [path, storage.status(path)?.size]),
    groups: await call('broker', ADMIN, ApiKey.LIST_GROUPS, 4, {}),
    providerCalls,
  };
}

/** The node goes on writing for a moment after it has created topics. */
async function settledState(): Promise<unknown> {
  for (let before: unknown; ; await quietPeriod(300)) {
    const now = await state();
    if (JSON.stringify(now) === JSON.stringify(before)) return now;
    before = now;
  }
}

/** The rules avoid changes by `validateOnly`, but these requests must try to make them. */
function send(listener: ListenerKind, user: string, { apiKey, fields, version }: AccessRule): Promise<object> {
  const { validVersions, latestVersionUnstable } = apiInfo(apiKey)!;
  const given = typeof fields === 'function' ? fields({ listener, topicId, unique: 'unique' }) : fields;
  const latest = validVersions.max - (latestVersionUnstable ? 1 : 0);
  return call(listener, user, apiKey, version ?? latest, { ...given, validateOnly: false });
}

test('every API rejects a client without permissions, with a message that is not empty, and changes nothing', async () => {
  const before = await settledState();
  for (const rule of accessRules.filter(({ needs, fields }) => needs.length > 0 && fields !== null)) {
    const { name, listeners } = apiInfo(rule.apiKey)!;
    for (const listener of LISTENERS.filter((one) => listeners.includes(one) && (rule.on ?? one) === one)) {
      const title = `${name} ${rule.when ?? ''} at the ${listener}`;
      const errors = errorsIn(await send(listener, STRANGER, rule));
      if (!FILTERING.test(title)) assert.notDeepEqual(errors, [], title);
      for (const error of errors) {
        assert.match(error.name, /AUTHORIZATION_FAILED$/, title);
        assert.notEqual(error.message, '', title);
      }
      assert.deepEqual(await state(), before, title);
    }
  }
  // The same comparison notices the request of a client with permissions.
  await send('broker', ADMIN, accessRules.find(({ apiKey }) => apiKey === ApiKey.PRODUCE)!);
  assert.notDeepEqual(await state(), before);
});

test('only a client that may alter the cluster makes a provider run, and no error quotes its result', async () => {
  const values = { 'config.providers': 'p', 'config.providers.p.class': 'P', 'log.retention.ms': `$\{p:key}` };
  const configs = Object.entries(values).map(([name, value]) => ({ name, value, configOperation: 0 }));
  for (const apiKey of [ApiKey.ALTER_CONFIGS, ApiKey.INCREMENTAL_ALTER_CONFIGS]) {
    for (const resourceName of ['', '1']) {
      const request = { resources: [{ resourceType: 4, resourceName, configs }], validateOnly: true };
      providerCalls = 0;
      for (const listener of LISTENERS) {
        const errors = errorsIn(await call(listener, STRANGER, apiKey, 1, request));
        assert.deepEqual(errors, [{ name: 'CLUSTER_AUTHORIZATION_FAILED', message: null }]);
      }
      assert.equal(providerCalls, 0);
      const [error] = errorsIn(await call('broker', ADMIN, apiKey, 1, request));
      assert.ok(providerCalls > 0);
      assert.match(String(error?.message), /^Invalid value for configuration log.retention.ms/);
      assert.ok(!String(error?.message).includes(SECRET));
    }
  }
});

test('rejections can be encoded in every version of their APIs', async () => {
  for (const apiKey of [
    ApiKey.DESCRIBE_QUORUM,
    ApiKey.FIND_COORDINATOR,
    ApiKey.UPDATE_FEATURES,
    ApiKey.ELECT_LEADERS,
  ]) {
    const { min, max } = apiInfo(apiKey)!.validVersions;
    for (let version = min; version <= max; version++) await call('broker', STRANGER, apiKey, version, {});
  }
});

test('a request in the middle of authentication gets ILLEGAL_SASL_STATE on both listeners', async (t) => {
  for (const port of [node.port, node.controllerPort]) {
    const client = await RawClient.connect(port);
    t.after(() => client.close());
    await client.call(ApiKey.SASL_HANDSHAKE, 1, { mechanism: 'PLAIN' });
    const request = apiCodecs.get(ApiKey.DESCRIBE_QUORUM)!.request.create();
    const { errorCode } = await client.call<{ errorCode: number }>(ApiKey.DESCRIBE_QUORUM, 2, request);
    assert.equal(errorCode, ErrorCode.ILLEGAL_SASL_STATE);
    await assert.rejects(client.call(ApiKey.DESCRIBE_QUORUM, 2, request));
  }
});

test('a node does not start with a restriction that would have no effect', async () => {
  const start = (more: Record<string, string>) => startInMemoryNode('/data', { ...properties, ...more });
  await assert.rejects(start({ 'ssl.client.Auth': 'required' }), /Write ssl.client.auth/);
  const unverified = {
    'listener.name.plaintext.sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER',
    'listener.name.plaintext.oauthbearer.sasl.jaas.config':
      'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;',
    'sasl.oauthbearer.jwks.endpoint.url': 'https://provider/keys',
  };
  await assert.rejects(start(unverified), /tokens without a signature would be accepted/);
  const { 'sasl.oauthbearer.jwks.endpoint.url': _, ...unsigned } = unverified;
  await assert.rejects(
    start({ ...unsigned, 'sasl.oauthbearer.expected.audience': 'a' }),
    /audience would have no effect/,
  );
});
