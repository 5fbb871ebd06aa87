/**
 * `skarab consumer-perf-test` and `kafka-consumer-perf-test.sh`. Source: org.apache.kafka.tools.ConsumerPerformance.
 */

import type { KafkaTool } from '../kafka-tool.ts';
import { checkPerfOptions, requireOne } from '../perf-tools/perf-options.ts';
import { options } from './consumer-perf-test-options.ts';

export const consumerPerfTestTool: KafkaTool<keyof typeof options> = {
  name: 'consumer-perf-test',
  summary: 'measure how fast records are read',
  description: ['Reads records and prints how many arrived per second.'],
  examples: ['skarab consumer-perf-test --bootstrap-server localhost:9092 --topic orders --num-records 1000000'],
  intro: 'This tool is used to verify the consumer performance.',
  options,
  check(args, { stdout }) {
    args.require('bootstrap-server');
    requireOne(args, 'topic', 'include');
    checkPerfOptions(args, stdout);
  },
  run: async (context) => (await import('./measure-consumer.ts')).measureConsumer(context),
};
