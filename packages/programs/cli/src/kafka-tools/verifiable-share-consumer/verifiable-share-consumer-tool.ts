/** `skarab verifiable-share-consumer` and `kafka-verifiable-share-consumer.sh`. Source: org.apache.kafka.tools.VerifiableShareConsumer. */
import { UsageError } from '../../options/usage-error.ts';
import type { KafkaTool, ToolContext } from '../kafka-tool.ts';
import { VERIFIABLE_OPTIONS } from '../verifiable-tools/verifiable-options.ts';

const options = {
  ...VERIFIABLE_OPTIONS,
  'group-id': { value: 'GROUP', required: true, help: 'The share group.' },
  'acknowledgement-mode': {
    value: 'MODE',
    help: 'auto (the default), sync or async. The client acknowledges records in the background with all of them.',
  },
  'offset-reset-strategy': {
    value: 'STRATEGY',
    help: 'First set where the group starts without an offset: earliest or latest.',
  },
  verbose: { help: 'Also print each record.' },
} as const;

export type VerifiableShareConsumerContext = ToolContext<keyof typeof options>;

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
  },
  async run(context) {
    const { shareVerifiably } = await import('./share-verifiably.ts');
    return shareVerifiably(context);
  },
};
