/** `skarab producer-perf-test` and `kafka-producer-perf-test.sh`. Source: org.apache.kafka.tools.ProducerPerformance. */
import { UsageError } from '../../options/usage-error.ts';
import { JSON_RESULT_OPTION } from '../json-output.ts';
import type { KafkaTool, ToolContext } from '../kafka-tool.ts';

const options = {
  help: { help: 'Show this help.' },
  'bootstrap-server': { value: 'HOST:PORT', help: 'Brokers to connect to, separated by commas.' },
  topic: { value: 'TOPIC', required: true, help: 'The topic to write to.' },
  'num-records': { value: 'COUNT', required: true, bits: 64, help: 'How many records to write.' },
  'record-size': { value: 'BYTES', group: 'payload', required: true, bits: 32, help: 'Write random letters.' },
  'payload-file': { value: 'FILE', group: 'payload', required: true, help: 'Write random parts of this text file.' },
  'payload-monotonic': { group: 'payload', required: true, help: 'Write 0, 1, 2 and so on.' },
  'payload-delimiter': { value: 'TEXT', help: 'What separates the parts of the file. Default: the end of a line.' },
  throughput: { value: 'RATE', required: true, help: 'Records per second; -1 for as many as possible.' },
  'command-property': { value: 'KEY=VALUE', isRepeatable: true, help: 'Properties of the producer.' },
  'producer-props': { value: 'KEY=VALUE', isRepeatable: true, help: 'Deprecated name of --command-property.' },
  'command-config': { value: 'FILE', help: 'A file with properties of the producer.' },
  'producer.config': { value: 'FILE', help: 'Deprecated name of --command-config.' },
  'transactional-id': { value: 'ID', help: 'Write in transactions with this ID.' },
  'transaction-duration-ms': { value: 'MS', bits: 64, help: 'How long each transaction lasts. Default: 3000.' },
  'warmup-records': { value: 'COUNT', bits: 64, help: 'Summarize the records after this many separately.' },
  'reporting-interval': { value: 'MS', bits: 64, help: 'How often to print the progress. Default: 5000.' },
  'print-metrics': { help: 'Also print the metrics of the producer.' },
  json: JSON_RESULT_OPTION,
} as const;

export type ProducerPerfTestContext = ToolContext<keyof typeof options>;

export const producerPerfTestTool: KafkaTool<keyof typeof options> = {
  name: 'producer-perf-test',
  summary: 'measure how fast records are written',
  description: ['Writes records and prints their rate and latencies.'],
  examples: [
    'skarab producer-perf-test --bootstrap-server localhost:9092 --topic orders --num-records 1000000 --record-size 100 --throughput -1',
  ],
  intro: 'This tool is used to verify the producer performance.',
  options,
  // The options for properties take several words, of which the parser leaves all but the first one.
  words: { name: 'property' },
  check(args, { stdout }) {
    const rate = args.value('throughput')!;
    if (rate.trim() === '' || Number.isNaN(Number(rate)))
      throw new UsageError(`argument --throughput: could not convert '${rate}' to Double`);
    const count = Number(args.value('num-records'));
    if (count <= 0) throw new UsageError('--num-records should be greater than zero.');
    if (Number(args.value('warmup-records') ?? 0) >= count)
      throw new UsageError(
        'The value for --warmup-records must be strictly fewer than the number of records in the test, --num-records.',
      );
    requirePositive('record-size');
    const sources = [
      'bootstrap-server',
      'command-property',
      'producer-props',
      'producer.config',
      'command-config',
    ] as const;
    if (!sources.some((name) => args.has(name)))
      throw new UsageError(
        'At least one of --bootstrap-server, --command-property, --producer-props, --producer.config or --command-config must be specified.',
      );
    const renamed = [
      ['command-property', 'producer-props'],
      ['command-config', 'producer.config'],
    ] as const;
    for (const [current, old] of renamed)
      if (args.has(current) && args.has(old))
        throw new UsageError(`--${current} and --${old} cannot be specified together.`);
    requirePositive('transaction-duration-ms');
    requirePositive('reporting-interval');
    for (const [current, old] of renamed)
      if (args.has(old))
        stdout.write(
          `Option --${old} has been deprecated and will be removed in a future version. Use --${current} instead.\n`,
        );

    function requirePositive(name: keyof typeof options): void {
      if (Number(args.value(name) ?? 1) <= 0) throw new UsageError(`--${name} should be greater than zero.`);
    }
  },
  async run(context) {
    const { measureProducer } = await import('./measure-producer.ts');
    return measureProducer(context);
  },
};
