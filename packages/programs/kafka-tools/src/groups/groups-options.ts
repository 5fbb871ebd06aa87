/** The options of `kafka-groups.sh`. */
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = {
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
