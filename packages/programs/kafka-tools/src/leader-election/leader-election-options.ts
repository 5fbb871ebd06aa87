/** The options of `kafka-leader-election.sh`. */
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = {
  ...CONNECTION_OPTIONS,
  'admin.config': { value: 'FILE', help: 'The former name of --command-config.' },
  'election-type': {
    value: 'TYPE',
    help: 'preferred, which returns leadership to the first replica, or unclean, which accepts the loss of records if no replica in sync is left.',
  },
  topic: { value: 'TOPIC', help: 'The topic of --partition.' },
  partition: { value: 'ID', help: 'The partition of --topic.' },
  'all-topic-partitions': { help: 'All partitions that need an election.' },
  'path-to-json-file': { value: 'FILE', help: 'Partitions: {"partitions": [{"topic": "orders", "partition": 1}]}.' },
  json: { help: 'Print one JSON object per partition.' },
} as const;

export type LeaderElectionContext = ToolContext<keyof typeof options>;
