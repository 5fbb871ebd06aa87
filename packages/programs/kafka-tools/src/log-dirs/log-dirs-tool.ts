/** `skarab log-dirs` and `kafka-log-dirs.sh`. Source: org.apache.kafka.tools.LogDirsCommand. */

import type { KafkaTool } from '../kafka-tool.ts';
import { options } from './log-dirs-options.ts';

export const logDirsTool: KafkaTool<keyof typeof options> = {
  name: 'log-dirs',
  summary: 'show the log directories of brokers and the sizes of partitions',
  description: ['Prints one line of JSON with all brokers, after two lines for people.'],
  examples: ['skarab log-dirs --bootstrap-server localhost:9092 --describe --topic-list orders'],
  intro: 'This tool helps to query log directory usage on the specified brokers.',
  options,
  check: (args) => args.require('bootstrap-server', 'describe'),
  run: async (context) => (await import('./describe-log-dirs.ts')).describeLogDirs(context),
};
