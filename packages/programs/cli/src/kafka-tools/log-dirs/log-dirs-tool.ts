/** `skarab log-dirs` and `kafka-log-dirs.sh`. Source: org.apache.kafka.tools.LogDirsCommand. */
import { CONNECTION_OPTIONS, type KafkaTool, type ToolContext } from '../kafka-tool.ts';

const options = {
  ...CONNECTION_OPTIONS,
  describe: { help: 'Show the log directories with the sizes of their partitions.' },
  'topic-list': { value: 'TOPICS', help: 'Only these topics, separated by commas.' },
  'broker-list': { value: 'IDS', help: 'Only these brokers, separated by commas.' },
  json: { help: 'Print only the line of JSON.' },
} as const;

export type LogDirsContext = ToolContext<keyof typeof options>;

export const logDirsTool: KafkaTool<keyof typeof options> = {
  name: 'log-dirs',
  summary: 'show the log directories of brokers and the sizes of partitions',
  description: ['Prints one line of JSON with all brokers, after two lines for people.'],
  examples: ['skarab log-dirs --bootstrap-server localhost:9092 --describe --topic-list orders'],
  intro: 'This tool helps to query log directory usage on the specified brokers.',
  options,
  check: (args) => args.require('bootstrap-server', 'describe'),
  async run(context) {
    const { describeLogDirs } = await import('./describe-log-dirs.ts');
    await describeLogDirs(context);
    return 0;
  },
};
