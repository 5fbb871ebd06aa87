/** The options of `kafka-consumer-perf-test.sh`. */

import type { ToolContext } from '../kafka-tool.ts';
import { PERF_OPTIONS } from '../perf-tools/perf-options.ts';

export const options = {
  ...PERF_OPTIONS,
  include: { value: 'REGEX', help: 'Read all topics whose names match this regular expression.' },
  group: { value: 'GROUP', help: 'The consumer group. Default: a new one.' },
  'from-latest': { help: 'Start with new records if the group has not committed an offset. Default: the first one.' },
  'fetch-size': { value: 'BYTES', help: 'How many bytes of a partition a response may contain. Default: 1048576.' },
  'show-detailed-stats': { help: 'Print a line for each interval instead of one for the whole test.' },
} as const;

export type ConsumerPerfTestContext = ToolContext<keyof typeof options>;
