/**
 * `skarab verifiable-producer` and `kafka-verifiable-producer.sh`. Source: org.apache.kafka.tools.VerifiableProducer.
 */
import { UsageError } from '@skarab/command-line';
import type { KafkaTool } from '../kafka-tool.ts';
import { deprecationText } from '../tool-arguments.ts';
import { options } from './verifiable-producer-options.ts';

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
    stdout.write(deprecationText('producer.config'));
  },
  run: async (context) => (await import('./produce-numbers.ts')).produceNumbers(context),
};
