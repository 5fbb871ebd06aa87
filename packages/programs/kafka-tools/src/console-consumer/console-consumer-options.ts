/** The options of `kafka-console-consumer.sh`. */

import { PRINT_OPTIONS } from '../console-tools/print-options.ts';
import type { RenamedOption } from '../console-tools/renamed-options.ts';
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = {
  ...CONNECTION_OPTIONS,
  topic: { value: 'TOPIC', help: 'The topic to read.' },
  include: { value: 'REGEX', help: 'Read all topics whose names match this regular expression.' },
  partition: {
    value: 'ID',
    help: 'Read only this partition, from its end unless --offset or --from-beginning is set.',
  },
  offset: { value: 'OFFSET', help: 'Where to start in the partition: an offset, earliest, or latest (the default).' },
  'from-beginning': { help: 'Start with the first record if the group has not committed an offset.' },
  group: { value: 'GROUP', help: 'The consumer group, which commits offsets. Default: a new group that commits none.' },
  'isolation-level': { value: 'LEVEL', help: 'read_committed or read_uncommitted (the default).' },
  'command-property': { value: 'KEY=VALUE', help: 'A property of the consumer. Overrides --command-config.' },
  'consumer-property': { value: 'KEY=VALUE', help: 'Deprecated name of --command-property.' },
  'consumer.config': { value: 'FILE', help: 'Deprecated name of --command-config.' },
  ...PRINT_OPTIONS,
  'skip-message-on-error': { help: 'Skip records that cannot be printed, instead of exiting.' },
} as const;

export type Name = keyof typeof options;
export type ConsoleConsumerContext = ToolContext<Name>;

export const CONSUMER_PROPERTY: RenamedOption<Name> = ['consumer-property', 'command-property'];
export const CONSUMER_CONFIG: RenamedOption<Name> = ['consumer.config', 'command-config'];
