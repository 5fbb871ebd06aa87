/** `skarab consume` and `kafka-console-consumer.sh`. Source: org.apache.kafka.tools.consumer.ConsoleConsumerOptions. */

import { KafkaError } from '@skarab/base';
import { errorText, UsageError } from '@skarab/command-line';
import { FORMATTER_PROPERTY } from '../console-tools/print-options.ts';
import { checkRenamed } from '../console-tools/renamed-options.ts';
import type { KafkaTool } from '../kafka-tool.ts';
import { CONSUMER_CONFIG, CONSUMER_PROPERTY, type Name, options } from './console-consumer-options.ts';

export const consoleConsumerTool: KafkaTool<Name> = {
  name: 'consume',
  summary: 'print the records of topics',
  description: ['Prints the values of records as they arrive, until it is stopped.'],
  examples: [
    'skarab consume --bootstrap-server localhost:9092 --topic orders --from-beginning',
    'skarab consume --bootstrap-server localhost:9092 --topic orders --json --max-messages 10',
  ],
  intro: 'This tool helps to read data from Kafka topics and outputs it to standard output.',
  options,
  check(args, { stdout }) {
    if (args.has('topic') === args.has('include'))
      throw new UsageError('Exactly one of the following arguments is required: [topic], [include]');
    if (args.integer('partition') !== undefined) {
      if (!args.has('topic')) throw new UsageError('The topic is required when partition is specified.');
      if (args.has('from-beginning') && args.has('offset'))
        throw new UsageError('Options from-beginning and offset cannot be specified together.');
    } else if (args.has('offset')) throw new UsageError('The partition is required when offset is specified.');
    args.require('bootstrap-server');
    checkRenamed(args, [CONSUMER_PROPERTY, CONSUMER_CONFIG, FORMATTER_PROPERTY], stdout, 'Option');
    const offset = args.value('offset');
    if (offset !== undefined && !/^(?:earliest|latest|\+?\d+)$/i.test(offset))
      throw new UsageError(
        `The provided offset value '${offset}' is incorrect. Valid values are 'earliest', 'latest', or a non-negative long.`,
      );
    args.integer('max-messages');
    args.long('timeout-ms');
  },
  run: async (context) => (await import('./consume.ts')).consume(context),
  // Kafka's script logs errors of brokers, and exits with 0.
  failure: (error) =>
    error instanceof KafkaError && error.name === 'ClientError'
      ? { stderr: `${errorText(error)}\n`, code: 0 }
      : undefined,
};
