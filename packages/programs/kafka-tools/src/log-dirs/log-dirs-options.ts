/** The options of `kafka-log-dirs.sh`. */
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = {
  ...CONNECTION_OPTIONS,
  describe: { help: 'Show the log directories with the sizes of their partitions.' },
  'topic-list': { value: 'TOPICS', help: 'Only these topics, separated by commas.' },
  'broker-list': { value: 'IDS', help: 'Only these brokers, separated by commas.' },
  json: { help: 'Print only the line of JSON.' },
} as const;

export type LogDirsContext = ToolContext<keyof typeof options>;
