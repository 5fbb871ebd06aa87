/** `skarab get-offsets` and `kafka-get-offsets.sh`. Source: org.apache.kafka.tools.GetOffsetShell. */
import { errorText, UsageError } from '@skarab/command-line';
import type { KafkaTool } from '../kafka-tool.ts';
import { options } from './get-offsets-options.ts';

export const getOffsetsTool: KafkaTool<keyof typeof options> = {
  name: 'get-offsets',
  summary: 'show the offsets of partitions',
  description: ['Prints TOPIC:PARTITION:OFFSET for each partition that has an offset at the given time.'],
  examples: ['skarab get-offsets --bootstrap-server localhost:9092 --topic orders --time earliest'],
  intro: 'An interactive shell for getting topic-partition offsets.',
  options,
  check(args) {
    args.require('bootstrap-server');
    const addresses = args.value('bootstrap-server')!.split(',');
    if (!addresses.every((address) => /^[^,]+:\d+$/.test(address)))
      throw new UsageError('Please provide valid host:port like host1:9091,host2:9092\n');
  },
  run: async (context) => (await import('./get-offsets.ts')).getOffsets(context),
  failure: (error) => ({ stderr: `Error occurred: ${errorText(error)}\n`, code: 1 }),
};
