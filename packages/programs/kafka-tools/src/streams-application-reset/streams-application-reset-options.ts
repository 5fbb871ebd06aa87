/** The options of `kafka-streams-application-reset.sh`. */

import { JSON_RESULT_OPTION } from '../json-output.ts';
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = {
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
