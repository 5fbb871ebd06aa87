import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Kafka, logLevel } from 'kafkajs';
import { compareTool } from './compare-tool.ts';

const quorum = (options: string): string => `kafka-metadata-quorum --bootstrap-server BROKER ${options}`;
const features = (options: string): string => `kafka-features --bootstrap-server BROKER ${options}`;
const transactions = (options: string): string => `kafka-transactions --bootstrap-server BROKER ${options}`;

const DIRECTORY_ID = 'JEXY6aqzQY-32P5TStzaFg';

const calls = (directory: string): readonly string[] => [
  'kafka-cluster',
  'kafka-cluster nope',
  'kafka-cluster --bogus cluster-id',
  'kafka-cluster cluster-id --bootstrap-server',
  'kafka-cluster cluster-id -b BROKER -C CONTROLLER',
  'kafka-cluster cluster-id -b BROKER',
  'kafka-cluster cluster-id --bootstrap-controller CONTROLLER',
  'kafka-cluster cluster-id -b BROKER extra',
  `kafka-cluster cluster-id -b BROKER --config ${directory}/client.properties`,
  `kafka-cluster cluster-id -b BROKER --config ${directory}/client.properties -c ${directory}/client.properties`,
  'kafka-cluster list-endpoints -b BROKER',
  'kafka-cluster list-endpoints -b BROKER --include-fenced-brokers',
  'kafka-cluster list-endpoints -C CONTROLLER',
  'kafka-cluster list-endpoints -C CONTROLLER --include-fenced-brokers',
  'kafka-cluster unregister -b BROKER',
  'kafka-cluster unregister -b BROKER --id x',
  'kafka-cluster unregister -b BROKER --id 99999999999',
  'kafka-cluster unregister -b BROKER -i7',
  'kafka-cluster unregister-controller -b BROKER',
  'kafka-cluster unregister-controller -b BROKER -i 7',
  'kafka-cluster unregister-controller -C CONTROLLER -i 1',
  'kafka-cluster api-versions -b BROKER',
  'kafka-cluster api-versions -C CONTROLLER',

  'kafka-features --bootstrap-server BROKER',
  'kafka-features --bootstrap-server BROKER --bootstrap-controller CONTROLLER describe',
  features('describe'),
  features('describe --node-id 1'),
  features('describe --node-id -1'),
  features('describe --node-id x'),
  'kafka-features --bootstrap-controller CONTROLLER describe',
  features('nope'),
  features('upgrade'),
  features('upgrade --feature group.version'),
  features('upgrade --feature group.version=x'),
  features('upgrade --feature group.version=1 --feature group.version=1'),
  features('upgrade --feature group.version=1 --dry-run'),
  features('upgrade --feature group.version=7 --feature share.version=1'),
  features('upgrade --feature nope=1'),
  features('upgrade --release-version 4.4 --dry-run'),
  features('upgrade --release-version 4.3 --dry-run'),
  features('upgrade --release-version 4.3 --metadata 4.3-IV0'),
  features('upgrade --release-version 9.9'),
  features('upgrade --metadata 4.3-IV0 --dry-run'),
  features('downgrade --feature transaction.version=1 --dry-run'),
  features('downgrade --feature transaction.version=1'),
  features('downgrade --feature metadata.version=20'),
  features('downgrade --release-version 4.1 --dry-run'),
  features('disable --feature eligible.leader.replicas.version --dry-run'),
  features('disable --feature metadata.version --unsafe'),
  features('describe'),
  features('version-mapping --release-version 4.0'),
  features('version-mapping --release-version x'),
  features('feature-dependencies --feature metadata.version=20 --feature eligible.leader.replicas.version=1'),
  features('feature-dependencies --feature metadata.version=999'),
  features('feature-dependencies --feature nope=1'),
  features('feature-dependencies --feature group.version'),
  features('feature-dependencies'),

  'kafka-metadata-quorum --bootstrap-server BROKER',
  quorum('describe'),
  quorum('describe --status --replication'),
  quorum('describe --status --human-readable'),
  quorum('describe --status'),
  quorum('describe --replication'),
  quorum('describe --replication --human-readable'),
  'kafka-metadata-quorum --bootstrap-controller CONTROLLER describe --status',
  quorum('add-controller'),
  ...['valid', 'broker', 'anonymous', 'unformatted', 'homeless', 'unnamed', 'deaf'].map(
    (name) =>
      `kafka-metadata-quorum --bootstrap-controller CONTROLLER --command-config ${directory}/${name}.properties add-controller --dry-run`,
  ),
  quorum('remove-controller -i 1'),
  quorum('remove-controller -i -1 -d abcd'),
  quorum('remove-controller -i 1 -d abcd'),
  quorum(`remove-controller -i 7 -d ${DIRECTORY_ID} --dry-run`),
  quorum(`remove-controller -i 7 -d ${DIRECTORY_ID}`),
  quorum(`remove-controller -i 7 -d ${DIRECTORY_ID} --dry-run --unregister`),
  quorum(`remove-controller -i 7 -d ${DIRECTORY_ID} --unregister`),

  'kafka-transactions list',
  transactions('nope'),
  transactions('list'),
  transactions('list --transactional-id-pattern x.*'),
  transactions('list --transactional-id-pattern open --duration-filter 99999999'),
  transactions('list --duration-filter x'),
  transactions('describe'),
  transactions('describe --transactional-id open'),
  transactions('describe --transactional-id nope'),
  transactions('describe-producers --topic orders --partition 0'),
  transactions('describe-producers --topic orders --partition 0 --broker-id 1'),
  transactions('find-hanging'),
  transactions('find-hanging --broker-id 1 --partition 0'),
  transactions('find-hanging --topic orders --max-transaction-timeout 0'),
  transactions('find-hanging --broker-id 1'),
  transactions('abort --topic orders --partition 0'),
  transactions('abort --topic orders --partition 0 --producer-id 1'),
  transactions('abort --topic orders --partition 0 --producer-id 1 --producer-epoch 99999'),
  transactions('abort --topic orders --partition 0 --producer-id 1 --producer-epoch 0'),
  transactions('abort --topic orders --partition 0 --start-offset 7'),
  transactions('abort --topic orders --partition 0 --start-offset 0'),
  transactions('describe-producers --topic orders --partition 0'),
  transactions('forceTerminateTransaction --transactionalId open'),
  transactions('describe --transactional-id open'),
];

/** Configurations of controllers by file name. */
function writeConfigs(directory: string): void {
  mkdirSync(join(directory, 'data'));
  writeFileSync(
    join(directory, 'data', 'meta.properties'),
    `version=1\nnode.id=3\ncluster.id=x\ndirectory.id=${DIRECTORY_ID}\n`,
  );

  const valid = {
    'node.id': '3',
    'process.roles': 'controller',
    'log.dirs': join(directory, 'data'),
    listeners: 'CONTROLLER://:9093,OTHER://[::1]:9094',
    'controller.listener.names': 'CONTROLLER,OTHER',
  };
  const { 'node.id': _id, ...anonymous } = valid;
  const { 'log.dirs': _dirs, ...homeless } = valid;
  const { 'controller.listener.names': _names, ...unnamed } = valid;

  const configs = {
    client: { 'client.id': 'test' },
    valid,
    anonymous,
    homeless,
    unnamed,
    broker: { ...valid, 'process.roles': 'broker' },
    unformatted: { ...valid, 'log.dirs': join(directory, 'nope') },
    deaf: { ...valid, 'controller.listener.names': 'NOPE' },
  };

  for (const [name, properties] of Object.entries(configs)) {
    const lines = Object.entries(properties).map(([key, value]) => `${key}=${value}\n`);
    writeFileSync(join(directory, `${name}.properties`), lines.join(''));
  }
}

test('tools with subcommands print what the JVM’s print', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'cluster-tools-'));
  t.after(() => rmSync(directory, { recursive: true }));
  writeConfigs(directory);

  return compareTool(t, {
    calls: calls(directory),
    options: { topics: ['orders'] },
    prepare: async (broker) => {
      const kafka = new Kafka({ clientId: 'writer', brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING });
      const producer = kafka.producer({ transactionalId: 'open', maxInFlightRequests: 1, idempotent: true });
      await producer.connect();
      const transaction = await producer.transaction();
      await transaction.send({ topic: 'orders', messages: [{ value: 'a' }] });
      t.after(() => producer.disconnect());
    },
    essence: (text) =>
      text
        .replace(/^usage: [\s\S]*?(?=^kafka-\S+: +error:)/m, '')
        .replace(
          /^(kafka-[\w-]+)(?:\.sh)?: +error:([\s\S]*)/m,
          (_, name, message: string) => `${name}:${message.replace(/\s/g, '')}`,
        )
        .replace(/127\.0\.0\.1:\d+/g, 'ADDRESS')
        .replace(/(?<=127\.0\.0\.1 +)\d+/g, 'PORT')
        .replace(/\b1\d{12}\b/g, 'TIME')
        .replace(/(?<=Ongoing.*TIME +\t)\d+/g, 'DURATION')
        .replace(/\d+ ms ago/g, 'AGE')
        .replace(/(?<=Epoch: |HighWatermark: +)\d+/g, 'OFFSET')
        .replace(/(?<=^1 +\tID\t)\d+/gm, 'OFFSET')
        .replace(/ +/g, ' '),
  });
});
