/** The options of `kafka-get-offsets.sh`. */
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = {
  ...CONNECTION_OPTIONS,
  topic: { value: 'TOPIC', help: 'A regular expression for the topics; all topics by default.' },
  partitions: { value: 'IDS', help: 'Partitions, separated by commas; all partitions by default.' },
  'topic-partitions': {
    value: 'LIST',
    help: 'Topics with partitions, such as orders:0,logs:2-5,.*:-3. The upper end of a range is exclusive.',
  },
  time: {
    value: 'TIME',
    help: 'latest, earliest, max-timestamp, earliest-local, latest-tiered, earliest-pending-upload, or a timestamp in ms; latest by default.',
  },
  'exclude-internal-topics': { help: "Omit Kafka's internal topics." },
  json: { help: 'Print one JSON object per partition.' },
} as const;

export type GetOffsetsContext = ToolContext<keyof typeof options>;
