import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Kafka, logLevel } from 'kafkajs';
import { compareTool } from './compare-tool.ts';

const calls = (directory: string): readonly string[] => [
  'kafka-groups --help',
  'kafka-groups',
  'kafka-groups --list',
  'kafka-groups --list --consumer --bootstrap-server BROKER',
  'kafka-groups --list --share',
  'kafka-groups --list --streams',
  'kafka-groups --list --group-type classic',
  'kafka-groups --list --group-type nope',
  'kafka-groups --list --protocol connect',
  'kafka-groups --list --protocol consumer --group-type consumer',
  'kafka-groups --list --consumer --share',
  'kafka-groups --consumer',

  'kafka-log-dirs --describe',
  'kafka-log-dirs --describe --topic-list orders,nope --broker-list 1',
  'kafka-log-dirs --describe --broker-list 1,7,8',
  'kafka-log-dirs --describe --broker-list x',
  'kafka-log-dirs --topic-list orders',
  'kafka-log-dirs --help',

  'kafka-leader-election --help',
  'kafka-leader-election --all-topic-partitions',
  'kafka-leader-election --election-type preferred',
  'kafka-leader-election --election-type nope --all-topic-partitions',
  'kafka-leader-election --election-type preferred --topic orders',
  'kafka-leader-election --election-type preferred --partition 1 --all-topic-partitions',
  'kafka-leader-election --election-type PREFERRED --topic orders --partition 1',
  'kafka-leader-election --election-type preferred --topic nope --partition 1',
  'kafka-leader-election --election-type unclean --all-topic-partitions',
  'kafka-leader-election --election-type preferred --all-topic-partitions',
  `kafka-leader-election --election-type preferred --path-to-json-file ${directory}/partitions.json`,
  `kafka-leader-election --election-type preferred --path-to-json-file ${directory}/twice.json`,
  `kafka-leader-election --election-type preferred --path-to-json-file ${directory}/empty.json`,
  `kafka-leader-election --election-type preferred --all-topic-partitions --admin.config ${directory}/client.properties`,

  'kafka-client-metrics',
  'kafka-client-metrics --list --describe',
  'kafka-client-metrics --alter --metrics a',
  'kafka-client-metrics --alter --name java --interval x',
  'kafka-client-metrics --alter --name java --interval 5',
  'kafka-client-metrics --alter --name java --interval 1000 --metrics org.apache.kafka.producer.,org.apache.kafka.consumer. --match client_id=a.*',
  'kafka-client-metrics --alter --name java --match nope=1',
  'kafka-client-metrics --alter --generate-name --interval 2000',
  'kafka-client-metrics --describe --name java',
  'kafka-client-metrics --describe --name nope',
  'kafka-client-metrics --alter --name java --interval=',
  'kafka-client-metrics --describe',
  'kafka-client-metrics --list',
  'kafka-client-metrics --list --name java',
  'kafka-client-metrics --delete',
  'kafka-client-metrics --delete --name java',
  'kafka-client-metrics --delete --name nope',

  'kafka-broker-api-versions --help',
  'kafka-broker-api-versions --bogus',
  'kafka-broker-api-versions',
];

test('tools print what the JVM’s print', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'kafka-tools-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const files = {
    'partitions.json': '{"partitions": [{"topic": "orders", "partition": 0}]}',
    'twice.json': '{"partitions": [{"topic": "orders", "partition": 0}, {"topic": "orders", "partition": 0}]}',
    'empty.json': '{}',
    'client.properties': 'client.id=test',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);

  return compareTool(t, {
    calls: calls(directory),
    options: { topics: [{ topic: 'orders', partitions: 2 }, 'logs'] },
    prepare: async (broker) => {
      await broker.produce('orders', [{ value: 'a', partition: 1 }]);
      const kafka = new Kafka({ clientId: 'reader', brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING });
      const consumer = kafka.consumer({ groupId: 'live' });
      await consumer.connect();
      await consumer.subscribe({ topic: 'orders', fromBeginning: true });
      await consumer.run({ eachMessage: async () => {} });
      t.after(() => consumer.disconnect());
      await broker.untilConsumed('live');
    },
    // The JVM's tools list groups, partitions and configurations in the order of a hash map.
    essence: (text) =>
      text
        .replace(/127\.0\.0\.1:\d+/g, 'ADDRESS')
        .replace(/^\{.*\}$/gm, sortedJson)
        .replace(/(?<= for partitions ).*/g, (names) => names.split(', ').sort().join(', '))
        .split('\n')
        .sort()
        .join('\n'),
  });
});

function sortedJson(text: string): string {
  const sorted = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map((item) => JSON.stringify(sorted(item))).sort();
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(
      Object.entries(value)
        .map(([name, field]) => [name, sorted(field)] as const)
        .sort(([a], [b]) => (a < b ? -1 : 1)),
    );
  };
  return JSON.stringify(sorted(JSON.parse(text)));
}
