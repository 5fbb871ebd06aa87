/**
 * `skarab producer-perf-test` and `kafka-producer-perf-test.sh`. Source: org.apache.kafka.tools.ProducerPerformance.
 */
import { UsageError } from '@skarab/command-line';
import type { KafkaTool } from '../kafka-tool.ts';
import { deprecationText } from '../tool-arguments.ts';
import { options } from './producer-perf-test-options.ts';

export const producerPerfTestTool: KafkaTool<keyof typeof options> = {
  name: 'producer-perf-test',
  summary: 'measure how fast records are written',
  description: ['Writes records and prints their rate and latencies.'],
  examples: [
    'skarab producer-perf-test --bootstrap-server localhost:9092 --topic orders --num-records 1000000 --record-size 100 --throughput -1',
  ],
  intro: 'This tool is used to verify the producer performance.',
  options,
  // A property option takes several `KEY=VALUE` arguments. The parser returns all but the first as positional
  // arguments.
  words: { name: 'property' },
  check(args, { stdout }) {
    const rate = args.value('throughput')!;
    if (rate.trim() === '' || Number.isNaN(Number(rate)))
      throw new UsageError(`argument --throughput: could not convert '${rate}' to Double`);

    const keys = args.value('key-distribution') ?? 'none';
    if (!['none', 'range', 'random'].includes(keys))
      throw new UsageError(`argument --key-distribution: invalid choice: '${keys}' (choose from {none,range,random})`);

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
    requirePositive('record-key-range');
    if (keys !== 'none' && !args.has('record-key-range'))
      throw new UsageError("--record-key-range is required when --key-distribution is 'range' or 'random'.");
    if (keys === 'none' && args.has('record-key-range'))
      throw new UsageError("--key-distribution must be 'range' or 'random' when --record-key-range is specified.");

    for (const [current, old] of renamed) if (args.has(old)) stdout.write(deprecationText(old, current));

    function requirePositive(name: keyof typeof options): void {
      if (Number(args.value(name) ?? 1) <= 0) throw new UsageError(`--${name} should be greater than zero.`);
    }
  },
  run: async (context) => (await import('./measure-producer.ts')).measureProducer(context),
};
