/** The options of `kafka-delete-records.sh`. */
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = {
  ...CONNECTION_OPTIONS,
  'offset-json-file': {
    value: 'FILE',
    help: 'The new first offset of each partition: {"partitions": [{"topic": "orders", "partition": 1, "offset": 100}], "version": 1}. An offset of -1 deletes all records.',
  },
  json: { help: 'Print one JSON object per partition.' },
} as const;

export type DeleteRecordsContext = ToolContext<keyof typeof options>;
