import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Consumer } from '@platformatic/kafka';
import { Kafka, logLevel } from 'kafkajs';
import { compareTool } from './compare-tool.ts';

const reset = (options: string): string => `--reset-offsets --group idle ${options}`;

const calls = (directory: string): readonly string[] => [
  '--help',
  '--version',
  '--bogus',
  '--list --describe --group idle',
  '--describe',
  '--describe --group idle --members --state',
  '--describe --group idle --state stable',
  '--members',
  '--delete',
  '--delete --group idle --topic orders',
  '--delete-offsets --group idle',
  '--reset-offsets',
  '--reset-offsets --group idle --dry-run --execute',
  '--list --group idle',
  '--validate-regex a.*',
  reset(''),
  reset('--topic orders'),
  reset('--topic orders --to-earliest --to-latest'),
  reset('--topic orders --to-latest'),
  reset('--topic orders --to-earliest --dry-run'),
  reset('--topic orders --to-offset 2 --execute'),
  '--describe --group idle',
  '--describe --group idle --verbose',
  '--describe --group idle --members',
  '--describe --group idle --members --verbose',
  '--describe --group idle --state',
  '--describe --group idle --state --verbose',
  reset('--topic orders:0 --shift-by -1 --execute'),
  reset('--topic orders:0 --shift-by 99 --dry-run'),
  reset('--topic orders:0 --shift-by -99 --dry-run'),
  reset('--topic logs --shift-by 1 --dry-run'),
  reset('--topic orders:0 --topic logs --to-current --execute'),
  reset('--topic orders:x --to-current --execute'),
  reset('--topic orders: --to-current --execute'),
  reset('--topic orders:7 --to-current --execute'),
  reset('--topic nope --to-current --execute'),
  reset('--all-topics --to-datetime 2020-01-01T00:00:00.000 --dry-run'),
  reset('--all-topics --to-datetime 2020-01-01T00:00:00.000+01:00 --dry-run'),
  reset('--all-topics --to-datetime 2100-01-01T00:00:00.000 --dry-run'),
  reset('--all-topics --to-datetime 2020-01-01 --dry-run'),
  reset('--all-topics --to-datetime 2020-13-01T00:00:00.000 --dry-run'),
  reset('--all-topics --by-duration P1DT1H --dry-run'),
  reset('--all-topics --by-duration 1h --dry-run'),
  reset('--all-topics --to-current --export --dry-run'),
  reset('--group other --all-topics --to-current --export --dry-run'),
  reset(`--from-file ${directory}/one.csv --execute`),
  reset(`--from-file ${directory}/groups.csv --dry-run`),
  reset('--all-topics --to-latest --execute'),
  '--list',
  '--list --state',
  '--list --state empty',
  '--list --state stable,Empty --type',
  '--list --state nope',
  '--list --type classic',
  '--list --type consumer',
  '--list --type share',
  '--describe --group live',
  '--describe --group live --members --verbose',
  '--describe --group live --members',
  '--describe --group live --state',
  '--describe --group modern --offsets --verbose',
  '--describe --group modern --members --verbose',
  '--describe --group modern --state --verbose',
  '--describe --group nope',
  '--describe --all-groups',
  '--reset-offsets --group live --all-topics --to-earliest --execute',
  '--delete-offsets --group idle --topic logs',
  '--delete-offsets --group idle --topic orders:1 --topic nope',
  '--delete-offsets --group live --topic orders',
  '--delete-offsets --group nope --topic orders',
  '--delete --group live',
  '--delete --group idle --group nope',
  '--delete --group idle',
];

test('kafka-consumer-groups.sh prints what the JVM’s prints', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'consumer-groups-'));
  t.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'one.csv'), 'orders,0,1\norders,1,0\n');
  writeFileSync(join(directory, 'groups.csv'), 'idle,orders,0,2\nother,orders,0,1\n');

  return compareTool(t, {
    script: 'kafka-consumer-groups',
    calls: calls(directory),
    prepare: async (broker) => {
      await broker.createTopic({ topic: 'orders', partitions: 2 });
      await broker.createTopic({ topic: 'logs' });
      for (const partition of [0, 1])
        await broker.produce(
          'orders',
          ['a', 'b', 'c'].map((value) => ({ value, partition })),
        );

      await broker.produce('logs', [{ value: 'a' }]);
      const kafka = new Kafka({ clientId: 'reader', brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING });
      const consumer = kafka.consumer({ groupId: 'live' });
      await consumer.connect();
      await consumer.subscribe({ topic: 'orders', fromBeginning: true });
      await consumer.run({ eachMessage: async () => {} });
      t.after(() => consumer.disconnect());
      await broker.untilConsumed('live');

      const modern = new Consumer<string, string, string, string>({
        clientId: 'reader',
        groupId: 'modern',
        bootstrapBrokers: [broker.bootstrapServers],
        groupProtocol: 'consumer',
        autocommit: false,
      });

      const stream = await modern.consume({ topics: ['logs'], mode: 'earliest' });
      t.after(async () => {
        await stream.close();
        await modern.close(true);
      });
      await broker.untilGroupStable('modern');
    },
    essence: (text) =>
      text
        .replace(/127\.0\.0\.1:\d+/g, 'ADDRESS')
        .replace(/reader-[\da-f-]{36}/g, 'MEMBER')
        .replace(/[\da-f]{8}-[\da-f-]{27}/g, 'MEMBER')
        .replace(/^New offset .*\n?/gm, '')
        // The JVM's tool names some classes only.
        .replace(/(?<=failed due to )(?:(?:java|org)\.[\w.]+: )+/g, '')
        .replace(/^ ?at \[Source: .*\n?/gm, '')
        .replace(/(?<=scenarios: |Valid \w+ are: |options: ).*/g, '…')
        .split('\n')
        .map((line) => line.trimEnd())
        .sort()
        .join('\n'),
  });
});
