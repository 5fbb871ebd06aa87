/** `skarab consumer-perf-test` and `kafka-consumer-perf-test.sh`. Source: org.apache.kafka.tools.ConsumerPerformance. */
import type { KafkaTool, ToolContext } from '../kafka-tool.ts';
import { checkPerfOptions, PERF_OPTIONS, requireOne } from '../perf-tools/perf-options.ts';

const options = {
  ...PERF_OPTIONS,
  include: { value: 'REGEX', help: 'Read all topics whose names match this regular expression.' },
  group: { value: 'GROUP', help: 'The consumer group. Default: a new one.' },
  'from-latest': { help: 'Start with new records if the group has not committed an offset. Default: the first one.' },
  'fetch-size': { value: 'BYTES', help: 'How many bytes of a partition a response may contain. Default: 1048576.' },
  'show-detailed-stats': { help: 'Print a line for each interval instead of one for the whole test.' },
} as const;

export type ConsumerPerfTestContext = ToolContext<keyof typeof options>;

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
  async run(context) {
    const { measureConsumer } = await import('./measure-consumer.ts');
    return measureConsumer(context);
  },
};
