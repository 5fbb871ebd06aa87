import { test } from 'node:test';
import { compareTool } from './compare-tool.ts';

const calls: readonly string[] = [
  '--help',
  '--version',
  '--bogus',
  '--topic orders',
  '--num-records 3',
  '--topic orders --num-records 3 --messages 3',
  '--topic orders --num-records 3 --consumer.config a --command-config b',
  '--topic orders --num-records 100',
  '--include ord.* --messages 100 --hide-header --group readers',
  // The group has committed all records.
  '--topic orders --num-records 1 --timeout 4000 --group readers',
  '--topic orders --num-records 100 --show-detailed-stats',
  '--topic orders --num-records 100 --print-metrics',
  '--topic orders --num-records 101 --timeout 4000',
];

test('kafka-consumer-perf-test.sh prints what the JVM’s prints', (t) =>
  compareTool(t, {
    script: 'kafka-consumer-perf-test',
    calls,
    prepare: async (broker) => {
      await broker.createTopic({ topic: 'orders' });
      await broker.produce(
        'orders',
        Array.from({ length: 100 }, () => 'x'.repeat(10_000)),
      );
    },
    // Only the volume is the same in each run.
    essence: (text) =>
      text
        // The JVM's client has more metrics.
        .replace(
          /^(?!consumer-coordinator-metrics:assigned-partitions:|consumer-fetch-manager-metrics:records-consumed-total:\{[^,]*$)[\w-]+:[\w-]+:\{.*\n?/gm,
          '',
        )
        .replace(/(Metric Name|\}) +/g, '$1 ')
        .replace(
          /^\d{4}-\d\d-\d\d [\d:]{12}, \d{4}-\d\d-\d\d [\d:]{12}, ([\d.]+), \d+\.\d{4}, (\d+), \d+\.\d{4}, \d+, -?\d+, -?\d+\.\d{4}, -?\d+\.\d{4}$/gm,
          '$1 MB, $2 records',
        ),
  }));
