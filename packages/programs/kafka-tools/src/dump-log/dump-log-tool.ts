/** `skarab dump-log` and `kafka-dump-log.sh`. Source: org.apache.kafka.tools.DumpLogSegments. */
import { errorText } from '@skarab/command-line';
import type { KafkaTool } from '../kafka-tool.ts';
import { options } from './dump-log-options.ts';

export const dumpLogTool: KafkaTool<keyof typeof options> = {
  name: 'dump-log',
  summary: 'print the files of a partition, and check its indexes',
  description: ['Works on files, without a broker.'],
  examples: [
    'skarab dump-log --files data/orders-0/00000000000000000000.log --print-data-log',
    'skarab dump-log --files data/__cluster_metadata-0/00000000000000000000.log --cluster-metadata-decoder',
  ],
  intro:
    'This tool helps to parse a log file and dump its contents to the console, useful for debugging a seemingly corrupt log segment.',
  options,
  check: (args) => args.require('files'),
  run: async (context) => (await import('./dump-files.ts')).dumpFiles(context),
  failure: (error) => ({ stderr: `${errorText(error)}\n`, code: 1 }),
};
