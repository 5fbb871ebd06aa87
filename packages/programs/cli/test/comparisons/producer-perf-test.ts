import { test } from 'node:test';
import { compareTool } from './compare-tool.ts';

const RUN = '--topic orders --throughput -1 --num-records';

const calls: readonly string[] = [
  '--bogus --bootstrap-server BROKER',
  `${RUN} 5`,
  `${RUN} 5 --record-size 5 --payload-monotonic`,
  `${RUN} 0 --record-size 5`,
  `${RUN} 5 --record-size 0`,
  `${RUN} 5 --record-size 5 --warmup-records 5`,
  `${RUN} 5 --record-size 5 --reporting-interval 0`,
  `${RUN} 5 --record-size 5 --command-property acks=1 --producer-props acks=1`,
  `${RUN} 5 --record-size 5 --key-distribution range`,
  `${RUN} 5 --record-size 5 --key-distribution zipf`,
  `${RUN} 5 --record-size 5 --record-key-range 3`,
  `${RUN} 5 --record-size 5 --key-distribution range --record-key-range 0`,
  `${RUN} 50 --record-size 5 --key-distribution random --record-key-range 3 --random-seed 7`,
  `${RUN} 500 --record-size 50`,
  `${RUN} 500 --payload-monotonic --warmup-records 100 --producer-props acks=1 linger.ms=2`,
  `${RUN} 500 --record-size 50 --print-metrics`,
  `${RUN} 50 --payload-file package.json --transaction-duration-ms 1000`,
  '--topic orders --throughput 100 --num-records 50 --record-size 10',
];

test('kafka-producer-perf-test.sh prints what the JVM’s prints', (t) =>
  compareTool(t, {
    script: 'kafka-producer-perf-test',
    calls,
    prepare: (broker) => broker.createTopic({ topic: 'orders' }),
    // Only the number of records is the same in each run. Usage lines are our own, and the JVM's tool justifies errors
    // to the width of the terminal.
    essence: (text) =>
      text
        // The JVM's client has more metrics.
        .replace(
          /^(?!producer-metrics:(?:record-send-total|record-error-total|buffer-total-bytes):)[\w-]+:[\w-]+:\{.*\n?/gm,
          '',
        )
        .replace(/\s+/g, ' ')
        .replace(/(?<=--(?:key-)?) (?=\w)/g, '')
        .replace(/usage: .*?(?=kafka-producer-perf-test: error)/, '')
        .replace(/\d+\.\d+ (?=records\/sec|MB\/sec|ms avg|ms max)/g, 'N ')
        .replace(/\d+ ms (?=[\d.]+th)/g, 'N ms ')
        .trim(),
  }));
