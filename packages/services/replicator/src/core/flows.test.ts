/** The files have the habits of files in public repositories. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseProperties } from '@skarab/config';
import {
  clientProperties,
  createReplicationPolicy,
  createTopicClassifier,
  sourceSettings,
} from '@skarab/connect-mirror/flow';
import { readSettings } from '@skarab/connector';
import { withPlaceholders } from './file-secrets.ts';
import {
  collectWarnings,
  connectorProperties,
  ignoredProperties,
  nameOfFlow,
  parseFlows,
  workerProperties,
} from './flows.ts';

const fileOf = (text: string) =>
  Object.fromEntries(
    parseProperties(`clusters = A, B\nA.bootstrap.servers = a1:9092, a2:9092\nB.bootstrap.servers: b:9092\n${text}`),
  );
const FLOW = { source: 'A', target: 'B' };
const settingsOf = (text: string, flow = FLOW) => readSettings(sourceSettings, connectorProperties(fileOf(text), flow));

test('runs a flow that is enabled or writes heartbeats, into the chosen clusters', () => {
  const names = (text: string, targets?: string[]) => parseFlows(fileOf(text), targets).map(nameOfFlow);
  assert.deepEqual(names('A->B.enabled = true '), ['A->B', 'B->A']);
  assert.deepEqual(names('A->B.enabled = true', ['B']), ['A->B']);
  assert.deepEqual(names('A->B.enabled = true\nB->A.emit.heartbeats.enabled = false'), ['A->B']);
  assert.throws(() => names('emit.heartbeats.enabled = false'), /No source->target replication flows/);
  assert.throws(() => names('clusters = A, C'), /C\.bootstrap\.servers/);
  assert.equal(settingsOf('A->B.enabled = false # passive').enabled, false);
});

test('lets enabled without a prefix reach the flows that write heartbeats, and a flow name its own source', () => {
  const text = 'enabled = true\nB->A.emit.heartbeats.enabled = false';
  assert.deepEqual([settingsOf(text).enabled, parseFlows(fileOf(text))], [true, [FLOW]]);
  const own = 'clusters = C, B\nC->B.enabled = true\nC->B.source.cluster.bootstrap.servers = c:9092';
  assert.equal(parseFlows(fileOf(own), ['B']).length, 1);
});

test('gives each client the properties of its cluster, and lets the more specific one win', () => {
  const file = fileOf(`
    security.protocol = SSL
    A.security.protocol = SASL_SSL
    A.consumer.max.partition.fetch.bytes = 5
    B.producer.max.request.size = 6
    B.offset.storage.replication.factor = 2
    offset.storage.replication.factor = 1
    tasks.max = 2
    A->B.tasks.max = 3`);

  const connector = connectorProperties(file, FLOW);
  const consumer = clientProperties(connector, 'source', 'consumer', 'role');
  assert.deepEqual(
    [connector['tasks.max'], consumer['security.protocol'], consumer['max.partition.fetch.bytes']],
    ['3', 'SASL_SSL', '5'],
  );

  const worker = workerProperties(file, FLOW);
  const names = [
    'producer.security.protocol',
    'producer.max.request.size',
    'offset.storage.replication.factor',
    'group.id',
  ];
  assert.deepEqual(
    names.map((name) => worker[name]),
    ['SSL', '6', '1', 'A-mm2'],
  );
});

test('lists the brokers of all clusters, so that their clients may use the credentials of the process', () => {
  const file = { 'A.bootstrap.servers': 'a:1,a:2', 'B.bootstrap.servers': 'b:1' };
  assert.equal(workerProperties(file, FLOW)['connector.allowed.urls'], '*,a:1,a:2,b:1');
});

test('takes the patterns of older files, and their way of keeping names', () => {
  const settings = settingsOf(String.raw`
    topics.exclude = .*[\-\.]internal, .*\.replica, mm2.*[.]x, __consumer_offsets
    replication.policy.separator =
    source.cluster.alias =
    target.cluster.alias =`);
  assert.deepEqual(['orders', 'a-internal'].map(createTopicClassifier(settings)), ['copied', 'ignored']);
  assert.equal(createReplicationPolicy(settings).remote('orders'), 'orders');
});

test('lists properties without an effect, and rejects a misspelled confinement', () => {
  const text =
    'topics.blacklist = x\nmetadata.max.age.ms = 1\ntasks.max = 1\nA->B.topics.confined = eu:x\nreplication.factor = 1';
  assert.deepEqual(ignoredProperties(fileOf(text)), ['topics.blacklist', 'metadata.max.age.ms']);
  for (const name of ['topics.confine', 'A.topics.confined', 'A->C.topics.confined'])
    assert.throws(() => ignoredProperties(fileOf(`${name} = eu:x`)), /did you mean topics\.confined/);
});

test('replaces passwords with placeholders, and keeps those of the file', () => {
  const file = fileOf(`
    config.providers = env
    config.providers.env.class = Env
    A.sasl.jaas.config = Login required password="$\{env:SECRET}";
    B.sasl.jaas.config = Login required password="$\{literal:}";`);
  const connector = connectorProperties(withPlaceholders(file), FLOW);
  assert.equal(connector['source.consumer.sasl.jaas.config'], file['A.sasl.jaas.config']);
  assert.equal(connector['target.admin.sasl.jaas.config'], `$\{mm2:B.sasl.jaas.config}`);
});

test('warns of properties of a flow or a cluster that reach nothing, and if no flow is enabled', () => {
  const file = fileOf(`
    A->B.enabled = true # active
    A->B.other = 1
    A->B.producer.override.linger.ms = 1
    A->B.transforms.x.type = X
    A.consumer.isolation.level = read_committed`);
  assert.deepEqual(collectWarnings(file), [
    'A->B.other has no effect',
    'No flow is enabled, so nothing is replicated. Add a line such as: A->B.enabled = true',
  ]);
});

test('a filter without effect prevents the start, because more would be replicated', () => {
  assert.throws(() => collectWarnings(fileOf('A->B.topics.blacklist = private')), /Rename it to A->B.topics.exclude/);
  for (const name of ['A->B.topic', 'A.topics', 'A->C.topics.exclude', 'groups.whitelist'])
    assert.throws(() => collectWarnings(fileOf(`${name} = orders`)), /more would be replicated/, name);
});

test('enables a flow and prevents a cycle by the values of placeholders', () => {
  const textOf = (on: string, policy: string): string =>
    `A->B.enabled = ${on}\nB->A.enabled = ${on}\nreplication.policy.class = ${policy}\ntopics = t`;
  const resolved = fileOf(textOf('true', 'org.apache.kafka.connect.mirror.IdentityReplicationPolicy'));
  const connector = connectorProperties(fileOf(textOf(`$\{env:ON}`, `$\{env:POLICY}`)), FLOW, resolved);
  assert.deepEqual([connector['enabled'], connector['returning.topics']], ['true', 't']);
});

test('rejects a key whose lines are not continued, and quotes none of them', () => {
  const file = fileOf('A.ssl.keystore.key = -----BEGIN PRIVATE KEY-----\nc2VjcmV0\n-----END PRIVATE KEY-----');
  assert.throws(() => collectWarnings(file), { message: /^Each line of a key .* backslash$/ });
});
