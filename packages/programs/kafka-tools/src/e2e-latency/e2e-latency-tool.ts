/** `skarab e2e-latency` and `kafka-e2e-latency.sh`. Source: org.apache.kafka.tools.EndToEndLatency. */
import { UsageError } from '@skarab/command-line';
import type { KafkaTool } from '../kafka-tool.ts';
import { TerseFailure } from '../terse-failure.ts';
import { type Name, options } from './e2e-latency-options.ts';

/** The options that older versions of the script took as positional arguments, in this order. */
const POSITIONS: readonly Name[] = [
  ...(['bootstrap-server', 'topic', 'num-records', 'producer-acks', 'record-size'] as const),
  'command-config',
];
const REQUIRED = POSITIONS.slice(0, -1);

export const e2eLatencyTool: KafkaTool<Name> = {
  name: 'e2e-latency',
  summary: 'measure how long records take from a producer to a consumer',
  description: ['Writes one record at a time, waits until it is read, and prints how long that took.'],
  examples: [
    'skarab e2e-latency --bootstrap-server localhost:9092 --topic test --num-records 10000 --producer-acks all --record-size 100',
  ],
  intro: 'This tool measures end-to-end latency in Kafka by sending messages and timing their reception.',
  options,
  modernize(words, stdout) {
    if (words.some((word) => REQUIRED.some((name) => word === `--${name}`) || /^--(?:help|version)$/.test(word)))
      return words;
    if (words.length !== REQUIRED.length && words.length !== POSITIONS.length)
      throw new TerseFailure(
        `Invalid number of arguments. Expected 5 or 6 positional arguments, but got ${words.length}. Usage: bootstrap-server topic num-records producer-acks record-size [optional] command-config`,
      );
    stdout.write(
      `WARNING: Positional argument usage is deprecated and will be removed in Apache Kafka 5.0. Please use named arguments instead: ${POSITIONS.map((name) => `--${name}`).join(', ')}\n`,
    );
    return words.flatMap((word, i) => [`--${POSITIONS[i]}`, word]);
  },
  check(args) {
    args.require(...REQUIRED);
    if (!['1', 'all'].includes(args.value('producer-acks')!))
      throw new UsageError(
        "Invalid value for --producer-acks. Latency testing requires synchronous acknowledgement. Please use '1' or 'all'.",
      );
    if (args.integer('num-records')! <= 0) throw new UsageError('Value for --num-records must be a positive integer.');
    for (const name of ['record-size', 'record-key-size', 'record-header-key-size', 'num-headers'] as const)
      if ((args.integer(name) ?? 0) < 0) throw new UsageError(`Value for --${name} must be a non-negative integer.`);
    if ((args.integer('record-header-size') ?? 0) < -1)
      throw new UsageError(
        'Value for --record-header-size must be a non-negative integer or -1 for null header value.',
      );
  },
  run: async (context) => (await import('./measure-latency.ts')).measureLatency(context),
};
