/** The options of `kafka-share-consumer-perf-test.sh`. */

import type { ToolContext } from '../kafka-tool.ts';
import { PERF_OPTIONS } from '../perf-tools/perf-options.ts';

export const options = {
  ...PERF_OPTIONS,
  group: { value: 'GROUP', help: 'The share group. Default: perf-share-consumer.' },
  'fetch-size': { value: 'BYTES', help: 'How many bytes a response may contain. Default: 1048576.' },
  threads: { value: 'COUNT', help: 'How many members of the group share the work. Default: 1.' },
  'show-detailed-stats': { help: 'Also print a line for each member and interval.' },
  'show-consumer-stats': { help: 'Also print a line for each member.' },
} as const;

export type ShareConsumerPerfTestContext = ToolContext<keyof typeof options>;
