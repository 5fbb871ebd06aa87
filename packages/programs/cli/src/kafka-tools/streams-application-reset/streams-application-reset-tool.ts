/** `skarab streams-application-reset` and `kafka-streams-application-reset.sh`. Source: org.apache.kafka.tools.StreamsResetter. */
import { errorText } from '../../error-text.ts';
import { checkScenarios } from '../group-tools/group-options.ts';
import { RESET_SCENARIOS } from '../group-tools/reset-scenarios.ts';
import { JSON_RESULT_OPTION, outputsOf } from '../json-output.ts';
import { CONNECTION_OPTIONS, type KafkaTool, type ToolContext } from '../kafka-tool.ts';

const options = {
  ...CONNECTION_OPTIONS,
  'bootstrap-server': {
    value: 'HOST:PORT',
    help: 'Brokers to connect to, separated by commas. Default: localhost:9092.',
  },
  'application-id': { value: 'ID', required: true, help: 'The ID of the Kafka Streams application (application.id).' },
  'input-topics': { value: 'TOPICS', help: 'Topics whose committed offsets change, separated by commas.' },
  'intermediate-topics': {
    value: 'TOPICS',
    help: 'Deprecated: topics that the application both writes and reads. It continues after their last record.',
  },
  'internal-topics': {
    value: 'TOPICS',
    help: 'Delete only these of the topics that the application has created for itself. Default: all.',
  },
  'to-earliest': { help: 'Read input topics from the first record; the default.' },
  'to-latest': { help: 'Read input topics after the last record.' },
  'to-offset': { value: 'OFFSET', help: 'Read input topics from this offset.' },
  'shift-by': { value: 'COUNT', help: 'Move the committed offsets forward by this many records, or back if negative.' },
  'to-datetime': { value: 'TIME', help: 'Read input topics from the first record since YYYY-MM-DDThh:mm:ss.sss.' },
  'by-duration': { value: 'DURATION', help: 'Read input topics from the first record of the last PnDTnHnMnS.' },
  'from-file': { value: 'FILE', help: 'Read input topics from the offsets in a CSV file: topic,partition,offset.' },
  force: { help: 'Remove the members of the group, which may still be there after the application has stopped.' },
  'dry-run': { help: 'Only show what would change.' },
  json: JSON_RESULT_OPTION,
  'config-file': { value: 'FILE', help: 'Deprecated name of --command-config.' },
} as const;

export type StreamsApplicationResetContext = ToolContext<keyof typeof options>;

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
    if (args.has('config-file'))
      outputsOf({ ...output, args }).text.write(
        'Option --config-file has been deprecated and will be removed in a future version. Use --command-config instead.\n',
      );
  },
  async run(context) {
    const { resetApplication } = await import('./reset-application.ts');
    return resetApplication(context);
  },
  failure: (error) => ({ stderr: `ERROR: ${errorText(error)}\n`, code: 1 }),
};
