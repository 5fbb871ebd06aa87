/** Options of the tools that print records. */
import type { RenamedOption } from './renamed-options.ts';

export const PRINT_OPTIONS = {
  'max-messages': { value: 'COUNT', help: 'Exit after this many records.' },
  'timeout-ms': { value: 'MS', help: 'Exit if no record arrives for this long.' },
  formatter: {
    value: 'CLASS',
    help: 'How to print records. To read internal topics: org.apache.kafka.tools.consumer.OffsetsMessageFormatter, GroupMetadataMessageFormatter, ShareGroupMessageFormatter or TransactionLogMessageFormatter.',
  },
  'formatter-property': {
    value: 'KEY=VALUE',
    help: 'A property of the formatter: print.timestamp, print.partition, print.offset, print.delivery, print.headers, print.key, print.value, key.separator, line.separator, headers.separator, null.literal, key.deserializer, value.deserializer, headers.deserializer.',
  },
  property: { value: 'KEY=VALUE', help: 'Deprecated name of --formatter-property.' },
  'formatter-config': { value: 'FILE', help: 'A file with properties of the formatter.' },
  'key-deserializer': { value: 'CLASS', help: "The Java deserializer of keys, such as Kafka's IntegerDeserializer." },
  'value-deserializer': { value: 'CLASS', help: 'The Java deserializer of values.' },
  'enable-systest-events': { help: 'Print shutdown_complete after a signal.' },
  json: { help: 'Print one JSON object per record, which `skarab produce --json` can read.' },
} as const;

export type PrintOption = keyof typeof PRINT_OPTIONS;

export const FORMATTER_PROPERTY: RenamedOption<PrintOption> = ['property', 'formatter-property'];
