/**
 * `skarab verifiable-consumer` and `kafka-verifiable-consumer.sh`. Source: org.apache.kafka.tools.VerifiableConsumer.
 */
import { UsageError } from '@skarab/command-line';
import type { KafkaTool } from '../kafka-tool.ts';
import { deprecationText } from '../tool-arguments.ts';
import { options } from './verifiable-consumer-options.ts';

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
    stdout.write(deprecationText('consumer.config'));
  },
  run: async (context) => (await import('./consume-verifiably.ts')).consumeVerifiably(context),
};
