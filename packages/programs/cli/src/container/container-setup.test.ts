import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BrokerConfig } from '@skarab/config';
import { containerSetup } from './container-setup.ts';

type Strings = Readonly<Record<string, string>>;

function setupOf(env: Strings, files: Strings = {}) {
  return containerSetup({
    env,
    files: { exists: (path) => path in files, read: (path) => files[path] ?? assert.fail(path) },
    configFile: '/mnt/shared/config/server.properties',
    secretsDirectory: '/etc/kafka/secrets',
    overrides: new Map(),
  });
}

const NAMED = '/var/lib/docker/volumes/shop_kafka/_data';
const ANONYMOUS = `/var/lib/docker/volumes/${'5f'.repeat(32)}/_data`;
const DATA = '/var/lib/kafka/data';

/** Returns the files of a container with these sources by mount point, and with a log in each of `logs`. */
function container(mounts: Strings, ...logs: readonly string[]): Strings {
  const lines = Object.entries({ '/': '/', [DATA]: ANONYMOUS, ...mounts }).map(
    ([point, source]) => `9 8 0:1 ${source} ${point} rw - ${source === 'tmpfs' ? 'tmpfs' : 'ext4'} /dev/sda rw`,
  );
  return {
    '/proc/self/mountinfo': lines.join('\n'),
    ...Object.fromEntries(logs.map((log) => [`${log}/meta.properties`, ''])),
  };
}

function logDirsOf(given: string | undefined, files: Strings): string | undefined {
  return setupOf({ KAFKA_PROCESS_ROLES: 'broker', ...(given && { KAFKA_LOG_DIRS: given }) }, files).properties.get(
    'log.dirs',
  );
}

test('records go to a mounted data volume instead of a temporary directory', () => {
  for (const given of [undefined, '/tmp/kraft-combined-logs']) {
    assert.equal(logDirsOf(given, container({ [DATA]: NAMED })), DATA);
    assert.equal(logDirsOf(given, container({ [DATA]: '/srv/data', '/tmp': 'tmpfs' })), DATA);
    assert.equal(logDirsOf(given, container({ '/var/lib/kafka': NAMED })), '/var/lib/kafka/kafka-logs');
    assert.equal(logDirsOf(given, container({ '/bitnami': NAMED })), '/bitnami/kafka/data');
    assert.equal(logDirsOf(given, container({ '/var/lib/kafka': NAMED }, DATA)), DATA, 'an existing log wins');
  }
  assert.equal(setupOf({}, container({ [DATA]: NAMED })).properties.get('log.dirs'), DATA);
});

test('a log directory stays where it is if it is on a volume, or if no data volume is mounted', () => {
  assert.equal(logDirsOf('/tmp/logs', container({ [DATA]: NAMED, '/tmp/logs': NAMED })), '/tmp/logs');
  assert.equal(logDirsOf(undefined, container({ [DATA]: NAMED, '/tmp': NAMED })), undefined);
  assert.equal(logDirsOf('/data', container({ [DATA]: NAMED })), '/data');
  assert.equal(logDirsOf('/tmp/logs', container({})), '/tmp/logs');
  assert.match(setupOf({ KAFKA_PROCESS_ROLES: 'broker' }, container({})).warnings.join(), /end with the container/);
});

test('the start stops if moving to the volume would abandon a log or merge directories', () => {
  assert.throws(() => logDirsOf('/tmp/a', container({ [DATA]: NAMED }, '/tmp/a')), /already has a log/);
  assert.throws(() => logDirsOf(`${DATA},/tmp/b`, container({ [DATA]: NAMED })), /\/tmp\/b is a temporary directory/);
});

const BITNAMI = {
  KAFKA_CFG_NODE_ID: '0',
  KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
  KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: '0@kafka:9093',
  KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
};

test("Bitnami's variables give a valid node with that image's defaults", () => {
  const strays = { KAFKA_BROKER_ID: '1', KAFKA_ENABLE_KRAFT: 'yes', KAFKA_NUM_PARTITIONS: '3' };
  const { properties, clusterId } = setupOf({ ...BITNAMI, ...strays, KAFKA_KRAFT_CLUSTER_ID: 'mine' });
  const config = BrokerConfig.fromProperties(properties);
  assert.deepEqual(
    [config.nodeId, config.logDirs, config.get('offsets.topic.replication.factor'), config.get('num.partitions')],
    [0, ['/bitnami/kafka/data'], 1, 3],
  );
  assert.deepEqual([config.unknownNames, clusterId], [[], 'mine']);

  const old = setupOf({ KAFKA_ENABLE_KRAFT: 'yes', KAFKA_BROKER_ID: '4' }).properties;
  assert.equal(BrokerConfig.fromProperties(old).nodeId, 4);
});

test("a file in Bitnami's configuration directory replaces its variables", () => {
  const { properties, warnings } = setupOf(BITNAMI, {
    '/bitnami/kafka/config/server.properties': 'process.roles=broker\nlog.dirs=/a',
  });
  assert.deepEqual([...properties.keys()], ['process.roles', 'log.dirs']);
  assert.match(warnings.join(), /KAFKA_CFG_\* have no effect/);
});

const SASL = {
  ...BITNAMI,
  KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093,SASL_PLAINTEXT://:9094',
  KAFKA_CFG_SASL_ENABLED_MECHANISMS: 'PLAIN,SCRAM-SHA-512',
};
const PLAIN_JAAS = 'listener.name.sasl_plaintext.plain.sasl.jaas.config';

test("Bitnami's client users are created for each mechanism, and its default password causes a warning", () => {
  const users = { KAFKA_CLIENT_USERS: 'ada,bob', KAFKA_CLIENT_PASSWORDS_FILE: '/run/secret' };
  const setup = setupOf({ ...SASL, ...users }, { '/run/secret': 'a"1,b2\n' });
  assert.match(setup.properties.get(PLAIN_JAAS)!, / required "user_ada"="a\\"1" "user_bob"="b2";$/);
  assert.deepEqual(setup.scramCredentials, [
    'SCRAM-SHA-512=[name=ada,password="a"1"]',
    'SCRAM-SHA-512=[name=bob,password="b2"]',
  ]);
  assert.deepEqual(setup.warnings, []);

  assert.match(setupOf(SASL).warnings.join(), /the SASL user user has the well-known default password/);
  assert.throws(() => setupOf({ ...SASL, KAFKA_CLIENT_USERS: 'ada,bob' }), /one password for each user/);
  const own = { KAFKA_CFG_LISTENER_NAME_SASL_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG: 'mine' };
  assert.equal(setupOf({ ...SASL, ...own }).properties.get(PLAIN_JAAS), 'mine');
});

test("a TLS listener requires client certificates by default, as in Bitnami's image", () => {
  const env = { ...BITNAMI, KAFKA_CFG_LISTENERS: 'SSL://:9092,CONTROLLER://:9093', KAFKA_CERTIFICATE_PASSWORD: 'p' };
  assert.throws(() => setupOf(env), /needs kafka\.truststore\.jks/);

  const certs = '/bitnami/kafka/config/certs/kafka';
  const { properties } = setupOf(env, { [`${certs}.keystore.jks`]: '', [`${certs}.truststore.jks`]: '' });
  assert.deepEqual(
    ['ssl.client.auth', 'ssl.keystore.location', 'ssl.keystore.password'].map((name) => properties.get(name)),
    ['required', `${certs}.keystore.jks`, 'p'],
  );
});

test('super users in a variable cause only a warning without an authorizer', () => {
  const env = { ...BITNAMI, KAFKA_CFG_SUPER_USERS: 'User:admin' };
  assert.match(setupOf(env).warnings.join(), /every client may do everything/);
  assert.equal(setupOf({ ...env, KAFKA_CFG_AUTHORIZER_CLASS_NAME: 'a' }).properties.get('super.users'), 'User:admin');
});
