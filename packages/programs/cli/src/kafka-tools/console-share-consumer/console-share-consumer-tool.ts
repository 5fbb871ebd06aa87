/** `skarab share-consume` and `kafka-console-share-consumer.sh`. Source: org.apache.kafka.tools.consumer.ConsoleShareConsumerOptions. */
import { UsageError } from '../../options/usage-error.ts';
import { FORMATTER_PROPERTY, PRINT_OPTIONS } from '../console-tools/print-options.ts';
import { checkRenamed, type RenamedOption } from '../console-tools/renamed-options.ts';
import { CONNECTION_OPTIONS, type KafkaTool, type ToolContext } from '../kafka-tool.ts';

const options = {
  ...CONNECTION_OPTIONS,
  topic: { value: 'TOPIC', help: 'The topic to read.' },
  group: { value: 'GROUP', help: 'The share group. Default: console-share-consumer.' },
  reject: { help: 'Reject the records, so that no member of the group gets them again.' },
  release: { help: 'Release the records, so that they are delivered again.' },
  'reject-message-on-error': { help: 'Reject records that cannot be printed, instead of exiting.' },
  ...PRINT_OPTIONS,
  'command-property': { value: 'KEY=VALUE', help: 'A property of the consumer. Overrides --command-config.' },
  'consumer-property': { value: 'KEY=VALUE', help: 'Deprecated name of --command-property.' },
  'consumer-config': { value: 'FILE', help: 'Deprecated name of --command-config.' },
} as const;

type Name = keyof typeof options;
export type ConsoleShareConsumerContext = ToolContext<Name>;

export const CONSUMER_PROPERTY: RenamedOption<Name> = ['consumer-property', 'command-property'];
export const CONSUMER_CONFIG: RenamedOption<Name> = ['consumer-config', 'command-config'];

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
  async run(context) {
    const { consumeShared } = await import('./consume-shared.ts');
    return consumeShared(context);
  },
};
