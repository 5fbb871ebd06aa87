/** `skarab groups` and `kafka-groups.sh`. Source: org.apache.kafka.tools.GroupsCommand. */
import { errorText, UsageError } from '@skarab/command-line';
import type { KafkaTool } from '../kafka-tool.ts';
import { GROUP_TYPES, options } from './groups-options.ts';

export const groupsTool: KafkaTool<keyof typeof options> = {
  name: 'groups',
  summary: 'list the groups of all types',
  description: [
    'Lists consumer groups, share groups, streams groups, and groups of other protocols such as Kafka Connect.',
  ],
  examples: ['skarab groups --bootstrap-server localhost:9092 --list'],
  intro: 'This tool helps to list groups of all types.',
  options,
  check(args) {
    if (!args.has('list')) throw new UsageError('Command must include exactly one action: --list.');
    const type = args.value('group-type');
    if (type !== undefined && !GROUP_TYPES.some((name) => name.toLowerCase() === type.toLowerCase()))
      throw new UsageError('--group-type must be a valid group type.');
    args.exclude('consumer', 'group-type', 'protocol', 'share', 'streams');
    args.exclude('share', 'consumer', 'group-type', 'protocol', 'streams');
    args.exclude('streams', 'consumer', 'group-type', 'protocol', 'share');
  },
  run: async (context) => (await import('./list-all-groups.ts')).listAllGroups(context),
  failure: (error) => ({ stdout: `Error while executing groups command : ${errorText(error)}\n`, code: 1 }),
};
