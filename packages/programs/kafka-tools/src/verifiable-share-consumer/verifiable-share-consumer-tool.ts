/**
 * `skarab verifiable-share-consumer` and `kafka-verifiable-share-consumer.sh`.
 * Source: org.apache.kafka.tools.VerifiableShareConsumer.
 */
import { UsageError } from '@skarab/command-line';
import type { KafkaTool } from '../kafka-tool.ts';
import { parseAckPattern } from './ack-pattern.ts';
import { options } from './verifiable-share-consumer-options.ts';

export const verifiableShareConsumerTool: KafkaTool<keyof typeof options> = {
  name: 'verifiable-share-consumer',
  summary: 'read a topic in a share group and report as JSON what happens',
  description: ['Prints a JSON object for records that were received and for those that were acknowledged.'],
  examples: ['skarab verifiable-share-consumer --bootstrap-server localhost:9092 --topic jobs --group-id workers'],
  intro:
    'This tool creates a share group and consumes messages from a specific topic and emits share consumer events (e.g. share consumer startup, received messages, and offsets acknowledged) as JSON objects to STDOUT.',
  options,
  words: { name: 'word', most: 0 },
  check(args) {
    const mode = args.value('acknowledgement-mode') ?? 'auto';
    if (!/^(?:auto|sync|async)$/i.test(mode))
      throw new UsageError(
        `argument --acknowledgement-mode: invalid choice: '${mode}' (choose from {auto,sync,async})`,
      );
    parseAckPattern(args.value('ack-pattern') ?? '', mode);
  },
  run: async (context) => (await import('./share-verifiably.ts')).shareVerifiably(context),
};
