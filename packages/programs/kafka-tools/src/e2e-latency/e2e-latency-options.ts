/** The options of `kafka-e2e-latency.sh`. */

import { JSON_RESULT_OPTION } from '../json-output.ts';
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = {
  ...CONNECTION_OPTIONS,
  topic: { value: 'TOPIC', help: 'The topic to write to and read from. It is created if it does not exist.' },
  'num-records': { value: 'COUNT', help: 'How many records to write, one after the other.' },
  'producer-acks': { value: 'ACKS', help: 'all, or 1 to wait for the leader only.' },
  'record-size': { value: 'BYTES', help: 'Size of the values.' },
  'record-key-size': { value: 'BYTES', isOptional: true, bits: 32, help: 'Size of the keys. Default: 0.' },
  'num-headers': { value: 'COUNT', isOptional: true, bits: 32, help: 'How many headers each record has. Default: 0.' },
  'record-header-key-size': {
    value: 'BYTES',
    isOptional: true,
    bits: 32,
    help: 'Size of the names of headers. Default: 0.',
  },
  'record-header-size': {
    value: 'BYTES',
    isOptional: true,
    bits: 32,
    help: 'Size of the values of headers; -1 for null. Default: 0.',
  },
  json: JSON_RESULT_OPTION,
} as const;

export type Name = keyof typeof options;
export type E2eLatencyContext = ToolContext<Name>;
