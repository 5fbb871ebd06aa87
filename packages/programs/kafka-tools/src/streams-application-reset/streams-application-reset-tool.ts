/**
 * `skarab streams-application-reset` and `kafka-streams-application-reset.sh`.
 * Source: org.apache.kafka.tools.StreamsResetter.
 */
import { errorText } from '@skarab/command-line';
import { checkScenarios } from '../group-tools/group-options.ts';
import { RESET_SCENARIOS } from '../group-tools/reset-scenarios.ts';
import { outputsOf } from '../json-output.ts';
import type { KafkaTool } from '../kafka-tool.ts';
import { deprecationText } from '../tool-arguments.ts';
import { options } from './streams-application-reset-options.ts';

const SCENARIOS = RESET_SCENARIOS.filter((name) => name !== 'to-current');

export const streamsApplicationResetTool: KafkaTool<keyof typeof options> = {
  name: 'streams-application-reset',
  summary: 'have a Kafka Streams application process its input again',
  description: [
    'Changes the committed offsets of a stopped application and deletes the topics that it has created for itself. Also delete its local state, with KafkaStreams#cleanUp(), before it starts again.',
  ],
  examples: ['skarab streams-application-reset --application-id word-count --input-topics lines --dry-run'],
  intro: 'This tool helps to quickly reset an application in order to reprocess its data from scratch.',
  options,
  check(args, output) {
    checkScenarios(args, SCENARIOS);
    args.exclude('config-file', 'command-config');
    args.long('to-offset');
    args.long('shift-by');
    if (args.has('config-file')) outputsOf({ ...output, args }).text.write(deprecationText('config-file'));
  },
  run: async (context) => (await import('./reset-application.ts')).resetApplication(context),
  failure: (error) => ({ stderr: `ERROR: ${errorText(error)}\n`, code: 1 }),
};
