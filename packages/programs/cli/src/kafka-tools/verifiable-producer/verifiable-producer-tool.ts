/** `skarab verifiable-producer` and `kafka-verifiable-producer.sh`. Source: org.apache.kafka.tools.VerifiableProducer. */
import { UsageError } from '../../options/usage-error.ts';
import type { KafkaTool, ToolContext } from '../kafka-tool.ts';
import { VERIFIABLE_OPTIONS } from '../verifiable-tools/verifiable-options.ts';

const options = {
  ...VERIFIABLE_OPTIONS,
  throughput: { value: 'RATE', bits: 32, help: 'Records per second. Default: -1, for as many as possible.' },
  acks: { value: 'ACKS', bits: 32, help: '0, 1 or -1 for all (the default).' },
  'message-create-time': { value: 'MS', bits: 64, help: 'Timestamp of the first record, in milliseconds since 1970.' },
  'value-prefix': { value: 'NUMBER', bits: 32, help: 'Write 7.0, 7.1 and so on instead of 0, 1 and so on.' },
  'repeating-keys': { value: 'COUNT', bits: 32, help: 'Give records the keys 0 to COUNT - 1, again and again.' },
  'producer.config': { value: 'FILE', help: 'Deprecated name of --command-config.' },
} as const;

export type VerifiableProducerContext = ToolContext<keyof typeof options>;

export const verifiableProducerTool: KafkaTool<keyof typeof options> = {
  name: 'verifiable-producer',
  summary: 'write numbers and report as JSON which were acknowledged',
  description: ['Writes 0, 1, 2 and so on, and prints a JSON object for each record that was acknowledged or refused.'],
  examples: ['skarab verifiable-producer --bootstrap-server localhost:9092 --topic test --max-messages 1000'],
  intro:
    'This tool produces increasing integers to the specified topic and prints JSON metadata to stdout on each "send" request, making externally visible which messages have been acked and which have not.',
  options,
  words: { name: 'word', most: 0 },
  check(args, { stdout }) {
    const acks = Number(args.value('acks') ?? -1);
    if (![0, 1, -1].includes(acks))
      throw new UsageError(`argument --acks: invalid choice: '${acks}' (choose from {0,1,-1})`);
    if (!args.has('producer.config')) return;
    if (args.has('command-config'))
      throw new UsageError('Options --producer.config and --command-config are mutually exclusive.');
    stdout.write(
      'Option --producer.config has been deprecated and will be removed in a future version. Use --command-config instead.\n',
    );
  },
  async run(context) {
    const { produceNumbers } = await import('./produce-numbers.ts');
    return produceNumbers(context);
  },
};
