/** `--list` of `skarab consumer-groups`. */
import { CONSUMER_GROUP_TYPES, listConsumerGroups } from '../client/group-requests.ts';
import { columns, widthOf } from '../columns.ts';
import { connectWithTimeout, parseNames } from '../group-tools/select-groups.ts';
import type { ConsumerGroupsContext } from './consumer-groups-options.ts';

const STATES = [
  'PreparingRebalance',
  'CompletingRebalance',
  'Stable',
  'Dead',
  'Empty',
  'Assigning',
  'Reconciling',
] as const;

const COLUMN_WIDTH = 20;
const GROUP_WIDTH = 15;
const GROUP_MARGIN = 10;

export async function listGroups(context: ConsumerGroupsContext): Promise<void> {
  const { args, stdout } = context;
  const states = parseNames(args.value('state'), STATES, 'state');
  const types = parseNames(args.value('type'), CONSUMER_GROUP_TYPES, 'types');
  const hasColumns = args.has('type') || args.has('state');
  const client = await connectWithTimeout(context);
  const groups = (await listConsumerGroups(client, states, hasColumns ? types : CONSUMER_GROUP_TYPES)).map(
    ({ groupId, state, type = 'Unknown' }) => ({ group: groupId, type, state }),
  );
  if (args.has('json')) {
    for (const group of groups) stdout.write(`${JSON.stringify(group)}\n`);
    return;
  }

  const shown = [...(args.has('type') ? ['type' as const] : []), ...(args.has('state') ? ['state' as const] : [])];
  const width =
    widthOf(
      groups.map(({ group }) => group),
      GROUP_WIDTH,
    ) + GROUP_MARGIN;
  const widths = hasColumns ? [width, ...shown.map(() => COLUMN_WIDTH)] : [];
  if (hasColumns) stdout.write(`${columns(['GROUP', ...shown.map((name) => name.toUpperCase())], widths)}\n`);
  for (const group of groups) stdout.write(`${columns([group.group, ...shown.map((name) => group[name])], widths)}\n`);
}
