/** The options of `kafka-share-groups.sh`. */

import { GROUP_OPTIONS, OFFSET_OPTIONS } from '../group-tools/group-options.ts';
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = {
  ...CONNECTION_OPTIONS,
  list: { help: 'List share groups.' },
  describe: { help: 'Show the start offsets and the lag of share groups, or their members or state.' },
  delete: { help: 'Delete share groups without members.' },
  'reset-offsets': {
    help: 'Change the start offsets of a share group without members. Needs --group, topics, a new position, and --execute or --dry-run.',
  },
  'delete-offsets': { help: 'Delete the start offsets of topics. Needs --group and --topic.' },
  group: { value: 'GROUP', help: 'The share group; may be repeated.' },
  'all-groups': { help: 'All share groups.' },
  topic: {
    value: 'TOPIC',
    help: 'With --delete-offsets and --reset-offsets: a topic, or with the latter some of its partitions such as orders:0,1; may be repeated.',
  },
  'all-topics': { help: 'With --reset-offsets: all topics of the group.' },
  verbose: { availableIf: ['describe'], help: 'With --describe: show epochs too.' },
  ...GROUP_OPTIONS,
  'to-current': { help: 'With --reset-offsets: to the start offset, or after the last record without one.' },
  'to-offset': OFFSET_OPTIONS['to-offset'],
  'from-file': OFFSET_OPTIONS['from-file'],
  export: OFFSET_OPTIONS.export,
} as const;

export type OptionName = keyof typeof options;
export type ShareGroupsContext = ToolContext<OptionName>;
