/**
 * `skarab share-consumer-perf-test` and `kafka-share-consumer-perf-test.sh`.
 * Source: org.apache.kafka.tools.ShareConsumerPerformance.
 */

import type { KafkaTool } from '../kafka-tool.ts';
import { checkPerfOptions } from '../perf-tools/perf-options.ts';
import { options } from './share-consumer-perf-test-options.ts';

export const shareConsumerPerfTestTool: KafkaTool<keyof typeof options> = {
  name: 'share-consumer-perf-test',
  summary: 'measure how fast a share group reads records',
  description: ['Reads records as members of a share group and prints how many arrived per second.'],
  examples: [
    'skarab share-consumer-perf-test --bootstrap-server localhost:9092 --topic jobs --num-records 1000000 --threads 4',
  ],
  intro: 'This tool is used to verify the share consumer performance.',
  options,
  check(args, { stdout }) {
    args.require('topic', 'bootstrap-server');
    checkPerfOptions(args, stdout);
  },
  run: async (context) => (await import('./measure-share-consumers.ts')).measureShareConsumers(context),
};
