/** `skarab delete-records` and `kafka-delete-records.sh`. Source: org.apache.kafka.tools.DeleteRecordsCommand. */

import type { KafkaTool } from '../kafka-tool.ts';
import { options } from './delete-records-options.ts';

export const deleteRecordsTool: KafkaTool<keyof typeof options> = {
  name: 'delete-records',
  summary: 'delete records before given offsets',
  description: ['Deletes the records of partitions before the offsets in a file. They cannot be restored.'],
  examples: ['skarab delete-records --bootstrap-server localhost:9092 --offset-json-file offsets.json'],
  intro: 'This tool helps to delete records of the given partitions down to the specified offset.',
  options,
  check: (args) => args.require('bootstrap-server', 'offset-json-file'),
  run: async (context) => (await import('./delete-records.ts')).deleteRecords(context),
};
