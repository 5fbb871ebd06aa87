/** `skarab share-consumer-perf-test` and `kafka-share-consumer-perf-test.sh`. Source: org.apache.kafka.tools.ShareConsumerPerformance. */
import type { KafkaTool, ToolContext } from '../kafka-tool.ts';
import { checkPerfOptions, PERF_OPTIONS } from '../perf-tools/perf-options.ts';

const options = {
  ...PERF_OPTIONS,
  group: { value: 'GROUP', help: 'The share group. Default: perf-share-consumer.' },
  'fetch-size': { value: 'BYTES', help: 'How many bytes a response may contain. Default: 1048576.' },
  threads: { value: 'COUNT', help: 'How many members of the group share the work. Default: 1.' },
  'show-detailed-stats': { help: 'Also print a line for each member and interval.' },
  'show-consumer-stats': { help: 'Also print a line for each member.' },
} as const;

export type ShareConsumerPerfTestContext = ToolContext<keyof typeof options>;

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
  async run(context) {
    const { measureShareConsumers } = await import('./measure-share-consumers.ts');
    return measureShareConsumers(context);
  },
};
