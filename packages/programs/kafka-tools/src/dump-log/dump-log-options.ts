/** The options of `kafka-dump-log.sh`. */
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = {
  help: CONNECTION_OPTIONS.help,
  version: CONNECTION_OPTIONS.version,
  files: {
    value: 'FILES',
    help: 'Files of a partition, separated by commas: .log, .index, .timeindex, .txnindex, .snapshot; also .checkpoint of the metadata log.',
  },
  'print-data-log': { help: 'Also print keys and values; implied by the decoders.' },
  'deep-iteration': { help: 'Print records, not only batches; implied by --print-data-log.' },
  'skip-record-metadata': { help: 'Print only the keys and values of records.' },
  'offsets-decoder': { help: 'Decode the records of __consumer_offsets.' },
  'transaction-log-decoder': { help: 'Decode the records of __transaction_state.' },
  'share-group-state-decoder': { help: 'Decode the records of __share_group_state.' },
  'cluster-metadata-decoder': { help: 'Decode the records of __cluster_metadata.' },
  'remote-log-metadata-decoder': { help: 'Decode the records of __remote_log_metadata.' },
  'key-decoder-class': {
    value: 'CLASS',
    isOptional: true,
    help: 'How to print keys: StringDecoder (the default), IntegerDecoder or LongDecoder of org.apache.kafka.tools.api.',
  },
  'value-decoder-class': { value: 'CLASS', isOptional: true, help: 'As --key-decoder-class, for values.' },
  'verify-index-only': { help: 'Compare indexes with the log without printing them.' },
  'index-sanity-check': { help: 'Only check indexes as a broker does at start.' },
  'max-message-size': { value: 'BYTES', help: 'Not needed: batches of any size are read.' },
  'max-bytes': { value: 'BYTES', help: 'Only read this much of each log.' },
  json: {
    help: 'Print one JSON object per batch of a log, with its records if they are shown, or per entry of another file, and all text on standard error.',
  },
} as const;

export type DumpLogContext = ToolContext<keyof typeof options>;
