/** The options of `kafka-consumer-groups.sh`. */

import { GROUP_OPTIONS, OFFSET_OPTIONS } from '../group-tools/group-options.ts';
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = {
  ...CONNECTION_OPTIONS,
  list: { help: 'List groups.' },
  describe: { help: 'Show the offsets and the lag of groups, or their members or state.' },
  delete: { help: 'Delete groups without members.' },
  'reset-offsets': {
    help: 'Change the committed offsets of groups without members. Needs topics, a new position, and --execute or --dry-run.',
  },
  'delete-offsets': { help: 'Delete the committed offsets of topics.' },
  'validate-regex': { value: 'REGEX', help: 'Check a regular expression for subscriptions.' },
  group: { value: 'GROUP', help: 'The group; may be repeated.' },
  'all-groups': { help: 'All groups.' },
  topic: {
    value: 'TOPIC',
    help: 'With --reset-offsets and --delete-offsets: a topic, or some of its partitions such as orders:0,1; may be repeated.',
  },
  'all-topics': { help: 'With --reset-offsets: all topics with committed offsets.' },
  type: {
    value: 'TYPES',
    isOptional: true,
    availableIf: ['list'],
    help: 'With --list: show types, or only groups of some types: classic,consumer.',
  },
  verbose: { availableIf: ['describe'], help: 'With --describe: show epochs and assignments too.' },
  ...GROUP_OPTIONS,
  ...OFFSET_OPTIONS,
} as const;

export type OptionName = keyof typeof options;
export type ConsumerGroupsContext = ToolContext<OptionName>;
