/**
 * `skarab share-consume` and `kafka-console-share-consumer.sh`.
 * Source: org.apache.kafka.tools.consumer.ConsoleShareConsumerOptions.
 */
import { UsageError } from '@skarab/command-line';
import { FORMATTER_PROPERTY } from '../console-tools/print-options.ts';
import { checkRenamed } from '../console-tools/renamed-options.ts';
import type { KafkaTool } from '../kafka-tool.ts';
import { CONSUMER_CONFIG, CONSUMER_PROPERTY, type Name, options } from './console-share-consumer-options.ts';

export const consoleShareConsumerTool: KafkaTool<Name> = {
  name: 'share-consume',
  summary: 'print the records that a member of a share group gets',
  description: [
    'Prints the values of records as they arrive, until it is stopped. Each record is delivered to one member of the group, which accepts it by default.',
  ],
  examples: ['skarab share-consume --bootstrap-server localhost:9092 --topic jobs --group workers'],
  intro: 'This tool helps to read data from Kafka topics using share groups and outputs it to standard output.',
  options,
  check(args, { stdout }) {
    if (!args.has('topic')) throw new UsageError('--topic is a required argument');
    args.require('bootstrap-server');
    if (args.has('reject') && args.has('release'))
      throw new UsageError('At most one of --reject and --release may be specified.');
    checkRenamed(args, [CONSUMER_PROPERTY, CONSUMER_CONFIG], stdout, 'Option');
    checkRenamed(args, [FORMATTER_PROPERTY], stdout, 'Option');
    args.integer('max-messages');
    args.integer('timeout-ms');
  },
  run: async (context) => (await import('./consume-shared.ts')).consumeShared(context),
};
