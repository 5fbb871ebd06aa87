/** The options of `kafka-console-share-consumer.sh`. */

import { PRINT_OPTIONS } from '../console-tools/print-options.ts';
import type { RenamedOption } from '../console-tools/renamed-options.ts';
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = {
  ...CONNECTION_OPTIONS,
  topic: { value: 'TOPIC', help: 'The topic to read.' },
  group: { value: 'GROUP', help: 'The share group. Default: console-share-consumer.' },
  reject: { help: 'Reject the records, so that no member of the group gets them again.' },
  release: { help: 'Release the records, so that they are delivered again.' },
  'reject-message-on-error': { help: 'Reject records that cannot be printed, instead of exiting.' },
  ...PRINT_OPTIONS,
  'command-property': { value: 'KEY=VALUE', help: 'A property of the consumer. Overrides --command-config.' },
  'consumer-property': { value: 'KEY=VALUE', help: 'Deprecated name of --command-property.' },
  'consumer-config': { value: 'FILE', help: 'Deprecated name of --command-config.' },
} as const;

export type Name = keyof typeof options;
export type ConsoleShareConsumerContext = ToolContext<Name>;

export const CONSUMER_PROPERTY: RenamedOption<Name> = ['consumer-property', 'command-property'];
export const CONSUMER_CONFIG: RenamedOption<Name> = ['consumer-config', 'command-config'];
