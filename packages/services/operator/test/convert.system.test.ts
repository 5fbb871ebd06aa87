/** `skarab operator convert`. Each result is also validated against the CRDs, which adds a note for any violation. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import type { CommandContext } from '../src/commands/command.ts';
import { convert } from '../src/commands/convert/convert.ts';
import { convertFiles } from '../src/commands/convert/convert-files.ts';
import { INSTALLATION } from './simulator/world.ts';

const head = (kind: string, name = 'shop'): string =>
  `apiVersion: kafka.strimzi.io/v1beta2\nkind: ${kind}\nmetadata:\n  name: ${name}\n`;
const asV1 = (text: string): string => text.replaceAll('v1beta2', 'v1');

function converted(...texts: readonly string[]) {
  const files = convertFiles(new Map(texts.map((text, index) => [`${index}.yaml`, text])), INSTALLATION);
  const decisions = files.flatMap(({ notes }) => notes).filter(({ needsDecision }) => needsDecision);
  const results = files.map(({ text }) => text);
  assert.deepEqual(
    convertFiles(new Map(results.map((text, index) => [`${index}`, text])), INSTALLATION).map(({ text }) => text),
    results,
    'a second run changes nothing',
  );
  return { text: results.join('---\n'), decisions: decisions.map(({ message }) => message) };
}

test('a resource whose fields are the same keeps every byte but its version, as do other documents', () => {
  const topic = `${head('KafkaTopic')}spec:\n    partitions:   3   # many\n    config: {retention.ms: 9223372036854775807}\n`;
  const text = `# Orders\n---\n${topic}\n--- # other\nkind:   ConfigMap\n---\n# the end\n`;
  assert.deepEqual(converted(text), { text: asV1(text), decisions: [] });
});

test('an edited resource keeps its comments, its numbers and its list style', () => {
  const user = (operation: string) => `${head('KafkaUser')}spec:
  quotas:
    producerByteRate: 0x400 # per broker
  authorization:
    type: simple
    acls:
    # The consumer
    - resource: {type: topic, name: "007"}
      ${operation}
`;
  assert.deepEqual(converted(user('operation: Read # only')), {
    text: asV1(user('operations:\n      - Read # only')),
    decisions: [],
  });
});

const LISTENERS = '    listeners: [{name: plain, port: 9092, type: internal, tls: false}]\n';

test('a cluster with ZooKeeper gets node pools, and a warning not to apply them to a running cluster', () => {
  const { text, decisions } = converted(`${head('Kafka')}spec:
  kafka:
    # One for each zone
    replicas: 3
${LISTENERS}    config: {inter.broker.protocol.version: "3.7", num.partitions: 2}
    storage: &storage {type: persistent-claim, size: 10Gi}
  # Our ensemble
  zookeeper: {replicas: 1, storage: {<<: *storage, size: 1Gi}}
  entityOperator: {topicOperator: {reconciliationIntervalSeconds: 60}, userOperator: {}}
`);
  const [kafka, brokers, controllers] = text.split('---\n').map((document) => parse(document));
  assert.deepEqual(kafka.spec.kafka.config, { 'num.partitions': 2 });
  assert.equal(kafka.spec.entityOperator.topicOperator.reconciliationIntervalMs, 60_000);
  assert.deepEqual(brokers.metadata, {
    name: 'kafka',
    labels: { 'strimzi.io/cluster': 'shop' },
    annotations: { 'strimzi.io/next-node-ids': '[0-2]' },
  });
  assert.equal(controllers.metadata.annotations['strimzi.io/next-node-ids'], '[3-3]');
  assert.deepEqual(brokers.spec, {
    roles: ['broker'],
    replicas: 3,
    storage: { type: 'persistent-claim', size: '10Gi' },
  });
  assert.deepEqual(controllers.spec.storage, { type: 'persistent-claim', size: '1Gi' });
  assert.match(text, /# Our ensemble/);
  assert.match(text, /# One for each zone\n {2}replicas: 3/);
  assert.match(decisions.join('\n'), /^KRaft controllers replace ZooKeeper.*do not apply it[^\n]*$/);
});

test('two clusters in one namespace get different pools', () => {
  const nodes = '    replicas: 1\n    storage: {type: ephemeral}\n';
  const kafka = (name: string) => `${head('Kafka', name)}spec:\n  kafka:\n${nodes}${LISTENERS}  zookeeper:\n${nodes}`;
  const { text, decisions } = converted(kafka('a'), kafka('b'));
  assert.deepEqual(
    text.split('---\n').map((document) => parse(document).metadata.name),
    ['a', 'kafka-a', 'controller-a', 'b', 'kafka-b', 'controller-b'],
  );
  assert.match(decisions[0]!, /changes the names of pods and PVCs/);
});

test('topic configurations that Kafka 4 lacks are removed or named', () => {
  const config = '{message.format.version: "2.8", message.timestamp.difference.max.ms: 1}';
  const { text, decisions } = converted(`${head('KafkaTopic')}spec:\n  config: ${config}\n`);
  assert.doesNotMatch(text, /format/);
  assert.match(decisions.join(), /no topic configuration message\.timestamp\.difference\.max\.ms/);
});

test('the resources of a Kafka move to those of its pools that have none, also in another file', () => {
  const pool = (name: string, more = '') =>
    `${head('KafkaNodePool', name)}  labels: {strimzi.io/cluster: shop}\nspec:\n  replicas: 1\n  roles: [controller, broker]\n  storage: {type: ephemeral}\n${more}`;
  const resources = (cpu: number) => `  resources: {limits: {cpu: ${cpu}}}\n`;
  const kafka = (more: string) => `${head('Kafka')}spec:\n  kafka:\n${LISTENERS}${more}`;
  assert.deepEqual(converted(kafka(`    replicas: 3\n  ${resources(2)}`), pool('a'), pool('b', resources(1))), {
    text: asV1([kafka(''), pool('a', resources(2)), pool('b', resources(1))].join('---\n')),
    decisions: [],
  });
});

test('security settings that v1 lacks stay in the manifest, and each is named once', () => {
  const { text, decisions } = converted(`${head('Kafka')}spec:
  kafka:
    listeners:
      - {name: a, port: 9092, type: internal, tls: true, authentication: {type: oauth, validIssuerUri: "https://a"}}
    authorization: {type: keycloak, clientId: kafka}
`);
  assert.match(text, /type: oauth.*type: keycloak/s);
  assert.deepEqual(
    decisions.map((decision) => decision.split(' ')[0]),
    ['spec.kafka.listeners[0].authentication', 'spec.kafka.authorization'],
  );
});

test('workers keep their group and internal topics, and a patch gets no default that would override its base', () => {
  const external = '  externalConfiguration:\n    volumes: [{name: db, secret: {secretName: db}}]\n';
  const connect = `${head('KafkaConnect')}spec:\n  bootstrapServers: a:1\n  config:\n    group.id: mine # ours\n${external}`;
  const connector = `${head('KafkaConnector')}spec:\n  class: a\n  pause: true\n  config: {file: /opt/kafka/external-configuration/db/x}\n`;
  const { text, decisions } = converted(connect, connector);
  const [worker, task] = text.split('---\n').map((document) => parse(document).spec);
  assert.deepEqual(
    [worker.replicas, worker.groupId, worker.offsetStorageTopic],
    [3, 'mine', 'connect-cluster-offsets'],
  );
  assert.deepEqual(worker.template.connectContainer.volumeMounts, [
    { name: 'db', mountPath: '/mnt/external-configuration/db' },
  ]);
  assert.deepEqual([task.state, task.config.file], ['paused', '/mnt/external-configuration/db/x']);
  assert.match(text, /groupId: mine # ours/);
  assert.match(decisions.join('\n'), /^Volumes are now mounted[^\n]*$/);

  const patch = `${head('KafkaConnect')}spec:\n  image: mine\n`;
  assert.equal(converted(patch).text, asV1(patch));
});

test('the clusters of a KafkaMirrorMaker2 replace their aliases', () => {
  const mirror = (target: string) => `${head('KafkaMirrorMaker2')}spec:
  connectCluster: b
  clusters:
    - {alias: a, bootstrapServers: "a:1"}
    - {alias: b, bootstrapServers: "b:1", config: {offset.storage.topic: mine}}
  mirrors:
    - {sourceCluster: a, targetCluster: ${target}, topicsBlacklistPattern: secret, sourceConnector: {pause: false}}
`;
  const { text, decisions } = converted(mirror('b'));
  const { target, mirrors } = parse(text).spec;
  assert.deepEqual([target.alias, target.groupId, target.offsetStorageTopic], ['b', 'mirrormaker2-cluster', 'mine']);
  assert.deepEqual(mirrors, [
    { source: { alias: 'a', bootstrapServers: 'a:1' }, topicsExcludePattern: 'secret', sourceConnector: {} },
  ]);
  assert.deepEqual(decisions, []);
  assert.match(converted(mirror('a')).decisions[0]!, /must be the target of all mirrors/);
});

test('a template and a Kustomize target are left alone, and named', () => {
  const template = `${head('KafkaTopic', '{{ .Values.name }}')}spec: {}\n`;
  const kustomization = 'patches:\n  - target: {group: kafka.strimzi.io, version: v1beta2}\n';
  const { text, decisions } = converted(template, kustomization);
  assert.equal(text, `${template}---\n${kustomization}`);
  assert.match(decisions.join('\n'), /It is a template.*\nIt selects resources/);
});

test('the command rewrites a directory only with --write, and fails if anything needs a decision', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'convert-'));
  mkdirSync(join(directory.path, 'topics'));
  const path = join(directory.path, 'topics', 'orders.yml');
  const run = async (write: boolean): Promise<[number, string]> => {
    const lines: string[] = [];
    const print = (line: string) => void lines.push(line);
    const context = {
      operands: [directory.path],
      options: { json: false, write },
      installation: INSTALLATION,
      print,
      printNote: print,
    };
    return [await convert(context as Partial<CommandContext> as CommandContext), lines.join('\n')];
  };

  writeFileSync(path, head('KafkaTopic'));
  const expected = `${asV1(head('KafkaTopic'))}spec: {}\n`;
  assert.deepEqual(await run(false), [0, `${expected}Converted: 1 of 1 files. Decisions needed: 0.`]);
  assert.equal(readFileSync(path, 'utf8'), head('KafkaTopic'));
  await run(true);
  assert.equal(readFileSync(path, 'utf8'), expected);

  writeFileSync(path, `${head('KafkaTopic')}spec: {partitions: many}\n`);
  assert.match(
    (await run(true)).join(' '),
    /^1 .*orders\.yml, KafkaTopic shop:\n {2}Decide: spec\.partitions must be integer/,
  );
});
