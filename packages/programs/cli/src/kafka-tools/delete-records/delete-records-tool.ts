/** `skarab delete-records` and `kafka-delete-records.sh`. Source: org.apache.kafka.tools.DeleteRecordsCommand. */
import { CONNECTION_OPTIONS, type KafkaTool, type ToolContext } from '../kafka-tool.ts';

const options = {
  ...CONNECTION_OPTIONS,
  'offset-json-file': {
    value: 'FILE',
    help: 'The new first offset of each partition: {"partitions": [{"topic": "orders", "partition": 1, "offset": 100}], "version": 1}. An offset of -1 deletes all records.',
  },
  json: { help: 'Print one JSON object per partition.' },
} as const;

export type DeleteRecordsContext = ToolContext<keyof typeof options>;

export const deleteRecordsTool: KafkaTool<keyof typeof options> = {
  name: 'delete-records',
  summary: 'delete records before given offsets',
  description: ['Deletes the records of partitions before the offsets in a file. They cannot be restored.'],
  examples: ['skarab delete-records --bootstrap-server localhost:9092 --offset-json-file offsets.json'],
  intro: 'This tool helps to delete records of the given partitions down to the specified offset.',
  options,
  check: (args) => args.require('bootstrap-server', 'offset-json-file'),
  async run(context) {
    const { deleteRecords } = await import('./delete-records.ts');
    await deleteRecords(context);
    return 0;
  },
  failure: () => undefined,
};
