import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { compareTool } from './compare-tool.ts';

const files: Readonly<Record<string, string>> = {
  text: 'orders',
  empty: '{}',
  version: '{"version": 2, "partitions": []}',
  field: '{"partitions": [{"topic": "orders", "partition": 0}]}',
  twice:
    '{"partitions": [{"topic": "orders", "partition": 0, "offset": 1}, {"topic": "orders", "partition": 0, "offset": 1}]}',
  one: '{"version": 1, "partitions": [{"topic": "orders", "partition": 0, "offset": 1}]}',
  beyond: '{"partitions": [{"topic": "orders", "partition": 0, "offset": 9}]}',
  all: '{"partitions": [{"topic": "orders", "partition": 0, "offset": -1}, {"topic": "orders", "partition": 1, "offset": -1}]}',
};

test('kafka-delete-records.sh prints what the JVM’s prints', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'delete-records-'));
  t.after(() => rmSync(directory, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);

  return compareTool(t, {
    script: 'kafka-delete-records',
    calls: [
      '--help',
      '--bogus',
      '--version',
      ...Object.keys(files).map((name) => `--offset-json-file ${directory}/${name}`),
    ],
    prepare: async (broker) => {
      await broker.createTopic({ topic: 'orders', partitions: 2 });
      await broker.produce(
        'orders',
        ['a', 'b', 'c'].map((value) => ({ value, partition: 0 })),
      );
    },
    // The JVM's tool lists partitions in the order of a hash map.
    essence: (text) => text.split('\n').sort().join('\n'),
  });
});
