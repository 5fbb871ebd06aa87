/** The options of `kafka-producer-perf-test.sh`. */

import { JSON_RESULT_OPTION } from '../json-output.ts';
import type { ToolContext } from '../kafka-tool.ts';

export const options = {
  help: { help: 'Show this help.' },
  'bootstrap-server': { value: 'HOST:PORT', help: 'Brokers to connect to, separated by commas.' },
  topic: { value: 'TOPIC', required: true, help: 'The topic to write to.' },
  'num-records': { value: 'COUNT', required: true, bits: 64, help: 'How many records to write.' },
  'record-size': { value: 'BYTES', group: 'payload', required: true, bits: 32, help: 'Write random letters.' },
  'payload-file': { value: 'FILE', group: 'payload', required: true, help: 'Write random parts of this text file.' },
  'payload-monotonic': { group: 'payload', required: true, help: 'Write 0, 1, 2 and so on.' },
  'payload-delimiter': { value: 'TEXT', help: 'What separates the parts of the file. Default: the end of a line.' },
  'key-distribution': { value: 'NAME', help: 'none (the default), range for keys in turn, or random.' },
  'record-key-range': { value: 'COUNT', bits: 32, help: 'How many distinct keys there are: 0, 1, 2 and so on.' },
  'random-seed': { value: 'SEED', bits: 64, help: 'The seed of random keys and payloads. Default: 0.' },
  throughput: { value: 'RATE', required: true, help: 'Records per second; -1 for as many as possible.' },
  'command-property': { value: 'KEY=VALUE', isRepeatable: true, help: 'Properties of the producer.' },
  'producer-props': { value: 'KEY=VALUE', isRepeatable: true, help: 'Deprecated name of --command-property.' },
  'command-config': { value: 'FILE', help: 'A file with properties of the producer.' },
  'producer.config': { value: 'FILE', help: 'Deprecated name of --command-config.' },
  'transactional-id': { value: 'ID', help: 'Write in transactions with this ID.' },
  'transaction-duration-ms': { value: 'MS', bits: 64, help: 'How long each transaction lasts. Default: 3000.' },
  'warmup-records': { value: 'COUNT', bits: 64, help: 'Summarize the records after this many separately.' },
  'reporting-interval': { value: 'MS', bits: 64, help: 'How often to print the progress. Default: 5000.' },
  'print-metrics': { help: 'Also print the metrics of the producer.' },
  json: JSON_RESULT_OPTION,
} as const;

export type ProducerPerfTestContext = ToolContext<keyof typeof options>;
