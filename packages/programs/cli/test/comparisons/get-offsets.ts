import { test } from 'node:test';
import { compareTool } from './compare-tool.ts';

const calls: readonly string[] = [
  '--help',
  '--bogus',
  '--topic',
  '',
  '--topic orders',
  '--topic orders --partitions 0,2',
  '--topic orders --partitions x',
  '--topic nope',
  '--exclude-internal-topics',
  '--time earliest',
  '--time -3',
  '--time max-timestamp',
  '--time earliest-local',
  '--time 5',
  '--time 99999999999999',
  '--time soon',
  '--topic-partitions orders:0',
  '--topic-partitions orders:1-,logs',
  '--topic-partitions :-1',
  '--topic-partitions orders:1-2',
  '--topic-partitions orders:x',
  '--topic-partitions orders --topic logs',
];

test('kafka-get-offsets.sh prints what the JVM’s prints', (t) =>
  compareTool(t, {
    script: 'kafka-get-offsets',
    calls,
    prepare: async (broker) => {
      await broker.createTopic({ topic: 'orders', partitions: 3 });
      await broker.createTopic({ topic: 'logs' });
      await broker.produce('orders', [
        { value: 'a', partition: 1 },
        { value: 'b', partition: 1 },
      ]);
      await broker.produce('logs', [{ value: 'a' }]);
    },
    essence: (text) => text.replace(/^Error occurred: (?:org\.\S+: )?/, ''),
  }));
