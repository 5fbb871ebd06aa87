/** `skarab verifiable-consumer` and `kafka-verifiable-consumer.sh`. Source: org.apache.kafka.tools.VerifiableConsumer. */
import { UsageError } from '../../options/usage-error.ts';
import type { KafkaTool, ToolContext } from '../kafka-tool.ts';
import { VERIFIABLE_OPTIONS } from '../verifiable-tools/verifiable-options.ts';

const options = {
  ...VERIFIABLE_OPTIONS,
  'group-id': { value: 'GROUP', required: true, help: 'The consumer group.' },
  'group-instance-id': { value: 'ID', help: 'Makes the consumer a static member with this ID.' },
  'group-protocol': { value: 'PROTOCOL', help: 'classic (the default) or consumer.' },
  'group-remote-assignor': {
    value: 'NAME',
    help: "The broker's assignor for the protocol consumer: uniform or range.",
  },
  'assignment-strategy': { value: 'CLASS', help: 'The assignor for the protocol classic. Default: RangeAssignor.' },
  'session-timeout': { value: 'MS', bits: 32, help: 'Session timeout for the protocol classic.' },
  'enable-autocommit': { help: 'Commit offsets regularly instead of after each batch.' },
  'reset-policy': {
    value: 'POLICY',
    help: 'Where to start without a committed offset: earliest (the default), latest or none.',
  },
  verbose: { help: 'Also print each record.' },
  'consumer.config': { value: 'FILE', help: 'Deprecated name of --command-config.' },
} as const;

export type VerifiableConsumerContext = ToolContext<keyof typeof options>;

export const verifiableConsumerTool: KafkaTool<keyof typeof options> = {
  name: 'verifiable-consumer',
  summary: 'read a topic and report as JSON what happens',
  description: ['Prints a JSON object for each rebalance, batch of records and commit.'],
  examples: ['skarab verifiable-consumer --bootstrap-server localhost:9092 --topic test --group-id readers'],
  intro:
    'This tool consumes messages from a specific topic and emits consumer events (e.g. group rebalances, received messages, and offsets committed) as JSON objects to STDOUT.',
  options,
  words: { name: 'word', most: 0 },
  check(args, { stdout }) {
    if (!args.has('consumer.config')) return;
    if (args.has('command-config'))
      throw new UsageError('Options --consumer.config and --command-config are mutually exclusive.');
    stdout.write(
      'Option --consumer.config has been deprecated and will be removed in a future version. Use --command-config instead.\n',
    );
  },
  async run(context) {
    const { consumeVerifiably } = await import('./consume-verifiably.ts');
    return consumeVerifiably(context);
  },
};
