/** `--list` of the tools for share groups and streams groups. */
import { listGroups } from '@skarab/client/admin';
import { columns, widthOf } from '../columns.ts';
import type { ToolContext } from '../kafka-tool.ts';
import { connectWithTimeout, parseNames } from './select-groups.ts';

const MIN_WIDTH = 15;

/**
 * Prints the groups of one type. `states` lists the group states that the user may filter by.
 *
 * @throws UsageError
 * @throws ApiError
 */
export async function printGroupList(
  context: ToolContext<'state' | 'json' | 'timeout'>,
  type: 'Share' | 'Streams',
  states: readonly string[],
): Promise<void> {
  const { args, stdout } = context;
  const selected = parseNames(args.value('state'), states, 'state');
  const groups = await listGroups(await connectWithTimeout(context), { states: selected, types: [type] });
  const ids = groups.map(({ groupId }) => groupId);
  const width = widthOf(ids, MIN_WIDTH);
  if (args.has('state') && !args.has('json')) stdout.write(`${columns(['GROUP', 'STATE'], [width])}\n`);
  for (const { groupId, state } of groups) {
    if (args.has('json')) stdout.write(`${JSON.stringify({ group: groupId, state })}\n`);
    else stdout.write(args.has('state') ? `${columns([groupId, state], [width])}\n` : `${groupId}\n`);
  }
}
