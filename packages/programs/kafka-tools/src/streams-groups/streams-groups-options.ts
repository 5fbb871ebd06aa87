/** The options of `kafka-streams-groups.sh`. */

import { GROUP_OPTIONS, OFFSET_OPTIONS } from '../group-tools/group-options.ts';
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = {
  ...CONNECTION_OPTIONS,
  list: { help: 'List streams groups.' },
  describe: { help: 'Show the lag of streams groups, or their members, state or topology.' },
  delete: { help: 'Delete streams groups without members.' },
  'reset-offsets': {
    help: 'Change the committed offsets of groups without members. Needs input topics, a new position, and --execute or --dry-run.',
  },
  'delete-offsets': { help: 'Delete the committed offsets of input topics.' },
  group: { value: 'GROUP', help: 'The streams group, which is the application ID; may be repeated.' },
  'all-groups': { help: 'All streams groups.' },
  'input-topic': {
    value: 'TOPIC',
    help: 'With --reset-offsets and --delete-offsets: a topic, or some of its partitions such as orders:0,1; may be repeated.',
  },
  'all-input-topics': { help: 'With --reset-offsets and --delete-offsets: all topics that the application reads.' },
  'delete-internal-topic': {
    value: 'TOPIC',
    help: 'With --reset-offsets --execute: also delete this topic of the application; may be repeated.',
  },
  'delete-all-internal-topics': {
    help: 'With --delete and --reset-offsets --execute: also delete the topics that the application has created for itself.',
  },
  topology: {
    availableIf: ['describe'],
    help: 'With --describe: show the processors and stores. The brokers need group.streams.topology.description.plugin.class.',
  },
  verbose: { availableIf: ['describe'], help: 'With --describe: show epochs and assignments too.' },
  ...GROUP_OPTIONS,
  ...OFFSET_OPTIONS,
} as const;

export type OptionName = keyof typeof options;
export type StreamsGroupsContext = ToolContext<OptionName>;
