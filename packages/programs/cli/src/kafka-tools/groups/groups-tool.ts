/** `skarab groups` and `kafka-groups.sh`. Source: org.apache.kafka.tools.GroupsCommand. */
import { errorText } from '../../error-text.ts';
import { UsageError } from '../../options/usage-error.ts';
import { CONNECTION_OPTIONS, type KafkaTool, type ToolContext } from '../kafka-tool.ts';

const options = {
  ...CONNECTION_OPTIONS,
  'bootstrap-server': { ...CONNECTION_OPTIONS['bootstrap-server'], required: true },
  list: { help: 'List groups.' },
  'group-type': { value: 'TYPE', help: 'Only groups of this type: classic, consumer, share or streams.' },
  protocol: { value: 'PROTOCOL', help: 'Only groups of this protocol, such as consumer or connect.' },
  consumer: { help: 'Only groups of consumers, whatever their type.' },
  share: { help: 'Only share groups.' },
  streams: { help: 'Only streams groups.' },
  json: { help: 'Print one JSON object per group.' },
} as const;

export type GroupsContext = ToolContext<keyof typeof options>;

export const GROUP_TYPES = ['Classic', 'Consumer', 'Share', 'Streams'] as const;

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
  async run(context) {
    const { listAllGroups } = await import('./list-all-groups.ts');
    await listAllGroups(context);
    return 0;
  },
  failure: (error) => ({ stdout: `Error while executing groups command : ${errorText(error)}\n`, code: 1 }),
};
