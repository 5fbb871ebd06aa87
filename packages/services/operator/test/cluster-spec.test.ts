import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KAFKA_FIELDS } from '../src/core/cluster/field-support.ts';
import { KAFKA, type KafkaResource, POOL, type PoolResource } from '../src/core/cluster/resources.ts';
import { buildClusterSpec } from '../src/core/cluster/spec/cluster-spec.ts';
import { parseRebalancerSettings } from '../src/core/cluster/spec/rebalancing.ts';
import { InvalidResourceError } from '../src/core/conditions.ts';
import { FieldValidator } from '../src/core/field-support.ts';
import { securityContextsOf } from '../src/core/templates.ts';
import { DUAL, INSTALLATION, PLAIN } from './simulator/world.ts';

function specOf(kafka: object, pool: object = {}, others: object = {}) {
  const resource = {
    ...KAFKA,
    metadata: { namespace: 'ns', name: 'c' },
    spec: { kafka: { listeners: [PLAIN], ...kafka }, ...others },
  };
  const nodes = {
    ...POOL,
    metadata: { name: 'a' },
    spec: { replicas: 1, roles: DUAL, storage: { type: 'ephemeral' }, ...pool },
  };
  return buildClusterSpec(resource as KafkaResource, [nodes as PoolResource], INSTALLATION);
}

const withListener = (fields: object) => ({ listeners: [{ ...PLAIN, ...fields }] });
const OAUTH = 'oauth.jwks.endpoint.uri="https://sso/keys" oauth.valid.issuer.uri="https://sso"';
const withOauth = (options: string) => {
  const listenerConfig = {
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'oauthbearer.sasl.server.callback.handler.class':
      'io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler',
    'oauthbearer.sasl.jaas.config': `org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ${options};`,
  };
  return withListener({ authentication: { type: 'custom', sasl: true, listenerConfig } });
};

test('what is wrong, or would weaken security if it were dropped, is refused with its name', () => {
  const cases: readonly (readonly [RegExp, object, object?, object?])[] = [
    [/mean log\.retention\.hours/, { config: { 'log.retention.hour': 8760 } }],
    [/mean log\.retention\.ms/, { config: { 'retention.ms': -1 } }],
    [/version 3\.9\.0/, { version: '3.9.0' }],
    [/metadataVersion 4\.9/, { metadataVersion: '4.9' }],
    [/num\.partitions/, { config: { 'num.partitions': 0 } }],
    [/create\.topic\.policy\.class\.name/, { config: { 'create.topic.policy.class.name': 'my.Policy' } }],
    [/principal\.builder\.class/, { config: { 'principal.builder.class': 'my.Builder' } }],
    [
      /KeycloakAuthorizer/,
      {
        authorization: {
          type: 'custom',
          authorizerClass: 'io.strimzi.kafka.oauth.server.authorizer.KeycloakAuthorizer',
        },
      },
    ],
    [/needs authorizerClass/, { authorization: { type: 'custom' } }],
    [/my\.Store/, { tieredStorage: { remoteStorageManager: { className: 'my.Store' } } }],
    [/quotas plugin/, { quotas: { type: 'strimzi' } }],
    [/port of its own/, { listeners: [PLAIN, { ...PLAIN, name: 'other' }] }],
    [/needs tls: true/, withListener({ authentication: { type: 'tls' } })],
    [
      /loadBalancerSourceRanges/,
      withListener({ type: 'nodeport', configuration: { loadBalancerSourceRanges: ['10.0.0.0/8'] } }),
    ],
    [/createBootstrapService/, withListener({ type: 'nodeport', configuration: { createBootstrapService: false } })],
    [/bootstrap\.host/, withListener({ type: 'nodeport', configuration: { bootstrap: { host: 'a' } } })],
    [/brokers\.nodePort/, withListener({ configuration: { brokers: [{ broker: 0, nodePort: 30_000 }] } })],
    [
      /sasl: true/,
      withListener({ authentication: { type: 'custom', listenerConfig: { 'sasl.enabled.mechanisms': 'PLAIN' } } }),
    ],
    [/true or false as oauth\.check\.audience/, withOauth(`${OAUTH} oauth.check.audience=yes`)],
    [
      /my\.Handler/,
      withListener({
        authentication: {
          type: 'custom',
          sasl: true,
          listenerConfig: { 'plain.sasl.server.callback.handler.class': 'my.Handler' },
        },
      }),
    ],
    [/oauth\.custom\.claim\.check/, withOauth(`${OAUTH} oauth.custom.claim.check="@.admin"`)],
    [/needs oauth\.jwks\.endpoint\.uri/, withOauth('oauth.valid.issuer.uri="a"')],
    [/below \/mnt/, {}, { template: { kafkaContainer: { volumeMounts: [{ mountPath: '/mnt/../opt' }] } } }],
    [/KAFKA_SUPER_USERS/, {}, { template: { kafkaContainer: { env: [{ name: 'KAFKA_SUPER_USERS' }] } } }],
    [/needs a size/, {}, { storage: { type: 'persistent-claim' } }],
    [/renewalDays/, {}, {}, { clientsCa: { validityDays: 10 } }],
    [/should be hard\.goals/, {}, {}, { cruiseControl: { config: { 'hard.goal': 'RackAwareGoal' } } }],
    [/disk\.capacity\.threshold/, {}, {}, { cruiseControl: { config: { 'disk.capacity.threshold': 2 } } }],
  ];

  for (const [message, ...fields] of cases)
    assert.throws(
      () => specOf(...fields),
      (error) => error instanceof InvalidResourceError && message.test(error.message),
      String(message),
    );
});

test('rejects a listener that neither checks nor waives the issuer and the audience of tokens', () => {
  const specWith = (more: Record<string, string>) => {
    const listenerConfig = {
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'oauthbearer.sasl.server.callback.handler.class':
        'org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler',
      'sasl.oauthbearer.jwks.endpoint.url': 'https://sso/keys',
      'sasl.oauthbearer.expected.audience': 'kafka',
      ...more,
    };
    return specOf(withListener({ authentication: { type: 'custom', sasl: true, listenerConfig } }));
  };
  const waiver = 'sasl.oauthbearer.allow.unverified.issuer';
  for (const more of [{}, { [waiver]: 'false' }, { 'sasl.oauthbearer.expected.issuer': '' }])
    assert.throws(() => specWith(more), /needs sasl\.oauthbearer\.expected\.issuer/);
  specWith({ [waiver]: 'true' });
  assert.throws(() => specOf(withOauth(OAUTH)), /needs oauth\.check\.audience/);
});

test("Strimzi's OAuth becomes Kafka's own", () => {
  const options = `${OAUTH} oauth.username.claim="name" oauth.check.audience=true oauth.client.id="kafka" oauth.ssl.truststore.location="/mnt/ca.crt"`;
  const { configuration, warnings } = specOf({
    ...withOauth(options),
    config: { 'principal.builder.class': 'io.strimzi.kafka.oauth.server.OAuthKafkaPrincipalBuilder' },
  });
  const of = (name: string) => configuration.brokerOnly[`listener.name.plain-9092.${name}`];
  assert.deepEqual(
    ['jwks.endpoint.url', 'expected.issuer', 'expected.audience', 'sub.claim.name'].map((name) =>
      of(`sasl.oauthbearer.${name}`),
    ),
    ['https://sso/keys', 'https://sso', 'kafka', 'name'],
  );
  assert.match(of('oauthbearer.sasl.jaas.config')!, / required ssl\.truststore\.location="\/mnt\/ca\.crt";$/);
  assert.deepEqual(warnings, []);
});

test("OPA's authorizer, Aiven's tiered storage and the settings of Cruise Control are passed on", () => {
  const { configuration, resource } = specOf(
    {
      authorization: {
        type: 'custom',
        authorizerClass: 'org.openpolicyagent.kafka.OpaAuthorizer',
        superUsers: ['root'],
      },
      config: { 'opa.authorizer.url': 'http://opa/allow' },
      tieredStorage: {
        remoteStorageManager: {
          className: 'io.aiven.kafka.tieredstorage.RemoteStorageManager',
          config: { 'chunk.size': 4096 },
        },
      },
    },
    {},
    { cruiseControl: { config: { 'disk.capacity.threshold': 0.9 } } },
  );

  assert.equal(
    configuration.fixed['super.users'],
    'User:CN=c-kafka,O=io.strimzi;User:CN=cluster-operator,O=io.strimzi;User:root',
  );
  assert.equal(configuration.brokerOnly['rsm.config.chunk.size'], '4096');
  assert.equal(parseRebalancerSettings(resource).diskCapacityThreshold, 0.9);
});

test('what has no effect causes a warning', () => {
  const kafka = { version: '4.1.0', image: 'quay.io/strimzi/kafka:1.2.0-kafka-4.3.1', config: { 'log.dirs': '/data' } };
  const { warnings, image, metadataLevel, configuration } = specOf(
    kafka,
    { jvmOptions: {} },
    { cruiseControl: { config: { 'webserver.http.port': 1 } } },
  );
  assert.match(
    warnings.map(({ message }) => message).join('\n'),
    /webserver\.http\.port.*\n.*not a Skarab image.*\nIn the pool a, spec\.jvmOptions.*\n.*not 4\.1\.0.*\n.*log\.dirs/,
  );
  assert.deepEqual([image, metadataLevel, configuration.fixed['log.dirs']], [INSTALLATION.image, 27, undefined]);
});

test('numbers of threads are no dynamic configurations, because Kafka would refuse a large step', () => {
  const { fixed, dynamic } = specOf({
    config: { 'num.replica.fetchers': 8, 'num.io.threads': 64, 'log.retention.ms': 1 },
  }).configuration;
  assert.deepEqual(
    [dynamic, fixed['num.replica.fetchers'], fixed['num.io.threads']],
    [{ 'log.retention.ms': '1' }, '8', '64'],
  );
});

test('the largest long stays exact, although JSON has rounded it', () => {
  const { dynamic } = specOf({ config: { 'log.flush.interval.messages': 2 ** 63 } }).configuration;
  assert.deepEqual(dynamic, { 'log.flush.interval.messages': '9223372036854775807' });
});

test('a default that is spelled out is accepted', () => {
  const configuration = {
    createBootstrapService: true,
    finalizers: [],
    loadBalancerSourceRanges: [],
    perBrokerLabelsTemplate: {},
    bootstrap: { labels: {} },
  };
  const errorsOf = (watchedNamespace: string) => {
    const entityOperator = { topicOperator: { watchedNamespace }, userOperator: { secretPrefix: '' } };
    const { resource } = specOf(
      { ...withListener({ configuration }), quotas: { type: 'kafka', excludedPrincipals: [] } },
      {},
      { entityOperator },
    );
    return new FieldValidator(KAFKA_FIELDS).validate(resource).errors.length;
  };
  assert.deepEqual([errorsOf('ns'), errorsOf('other')], [0, 1]);
  specOf(withOauth(`${OAUTH} oauth.check.audience=false oauth.access.token.is.jwt=true`));
});

test('a retention in any unit is a dynamic configuration, unless a variable decides it', () => {
  const dynamicOf = (config: object) => specOf({ config }).configuration.dynamic['log.retention.ms'];
  assert.equal(dynamicOf({ 'log.retention.hours': 8760 }), '31536000000');
  assert.equal(dynamicOf({ 'log.retention.hours': 1, 'log.retention.minutes': 2 }), '120000');
  assert.equal(dynamicOf({ 'log.retention.hours': 1, 'log.retention.ms': 3 }), '3');
  assert.equal(dynamicOf({ 'log.retention.hours': -1 }), '-1');
  assert.equal(dynamicOf({ 'log.retention.hours': 1, 'log.retention.ms': '$'.concat('{strimzienv:A}') }), undefined);
});

test('a security context keeps the user unless it names one, and no default contradicts it', () => {
  const seccompProfile = { type: 'Localhost' };
  const { pod, container } = securityContextsOf(INSTALLATION, { securityContext: { seccompProfile } });
  assert.partialDeepStrictEqual(pod, { runAsUser: 1001, fsGroup: 1001, runAsNonRoot: true, seccompProfile });
  assert.ok(!('seccompProfile' in container));

  const root = { securityContext: { runAsUser: 0 } };
  for (const contexts of [securityContextsOf(INSTALLATION, root), securityContextsOf(INSTALLATION, {}, root)])
    assert.doesNotMatch(JSON.stringify(contexts), /runAsNonRoot|capabilities/);
});
