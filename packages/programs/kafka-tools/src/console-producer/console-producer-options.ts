/** The options of `kafka-console-producer.sh`. */

import type { RenamedOption } from '../console-tools/renamed-options.ts';
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = {
  ...CONNECTION_OPTIONS,
  topic: { value: 'TOPIC', help: 'The topic to write to.' },
  sync: { help: 'Wait for each record before reading the next one, and exit after the first failure.' },
  'compression-codec': {
    value: 'CODEC',
    isOptional: true,
    help: 'none (the default), gzip, snappy, lz4 or zstd; gzip if the value is omitted.',
  },
  'batch-size': { value: 'BYTES', help: 'The size that a batch may reach. Default: 16384.' },
  'max-partition-memory-bytes': { value: 'BYTES', help: 'Deprecated name of --batch-size.' },
  'message-send-max-retries': { value: 'COUNT', help: 'How often a batch is repeated. Default: 3.' },
  'retry-backoff-ms': { value: 'MS', help: 'How long to wait before a retry. Default: 100.' },
  timeout: { value: 'MS', help: 'How long an incomplete batch waits for more records. Default: it is sent at once.' },
  'request-required-acks': { value: 'ACKS', help: 'all or -1 (the default), 1 or 0.' },
  'request-timeout-ms': { value: 'MS', help: 'How long a request may take. Default: 1500.' },
  'metadata-expiry-ms': { value: 'MS', help: 'How often metadata is requested again. Default: 300000.' },
  'max-block-ms': { value: 'MS', help: 'How long records wait for memory or metadata. Default: 60000.' },
  'max-memory-bytes': { value: 'BYTES', help: 'The memory for records that wait to be written. Default: 33554432.' },
  'socket-buffer-size': { value: 'BYTES', help: 'Accepted, but the operating system chooses the size.' },
  'line-reader': { value: 'CLASS', help: "Only Kafka's own class org.apache.kafka.tools.LineMessageReader." },
  'reader-property': {
    value: 'KEY=VALUE',
    help: 'How to read lines: parse.key, key.separator, parse.headers, headers.delimiter, headers.separator, headers.key.separator, null.marker, ignore.error.',
  },
  property: { value: 'KEY=VALUE', help: 'Deprecated name of --reader-property.' },
  'reader-config': { value: 'FILE', help: 'A file with properties for --reader-property.' },
  'command-property': { value: 'KEY=VALUE', help: 'A property of the producer. Overrides --command-config.' },
  'producer-property': { value: 'KEY=VALUE', help: 'Deprecated name of --command-property.' },
  'producer.config': { value: 'FILE', help: 'Deprecated name of --command-config.' },
  json: { help: 'Each line is a JSON object with value, and optionally key, headers, partition and timestamp.' },
} as const;

export type Name = keyof typeof options;
export type ConsoleProducerContext = ToolContext<Name>;

export const PRODUCER_CONFIG: RenamedOption<Name> = ['producer.config', 'command-config'];
export const PRODUCER_PROPERTY: RenamedOption<Name> = ['producer-property', 'command-property'];
export const READER_PROPERTY: RenamedOption<Name> = ['property', 'reader-property'];

/** The error code for a run that has read all lines, but has failed to deliver some records. */
export const RECORDS_LOST = 'RECORDS_LOST';
