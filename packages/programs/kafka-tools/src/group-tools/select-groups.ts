/** Selects the groups that --group and --all-groups name. */

import type { GroupListing } from '@skarab/client';
import { UsageError } from '@skarab/command-line';
import type { AdminClient } from '../client/admin-client.ts';
import type { ToolContext } from '../kafka-tool.ts';

const DEFAULT_TIMEOUT_MS = 30_000n;

export function connectWithTimeout({ args, connect }: ToolContext<'timeout'>): Promise<AdminClient> {
  return connect({ timeoutMs: Number(args.long('timeout') ?? DEFAULT_TIMEOUT_MS) });
}

/**
 * Returns the sorted IDs of the groups that --group selects. With --all-groups, it returns the IDs of all groups that
 * `list` returns.
 */
export async function selectGroups(
  { args }: ToolContext<'group' | 'all-groups'>,
  list: () => Promise<readonly GroupListing[]>,
): Promise<string[]> {
  if (!args.has('all-groups')) return [...new Set(args.values('group'))].sort();
  return (await list()).map(({ groupId }) => groupId);
}

/**
 * Parses names regardless of case.
 *
 * @throws UsageError
 */
export function parseNames<Name extends string>(
  text: string | undefined,
  valid: readonly Name[],
  kind: 'state' | 'types',
): Name[] {
  if (!text) return [];
  return text.split(',').map((word) => {
    const name = valid.find((candidate) => candidate.toLowerCase() === word.trim().toLowerCase());
    if (name !== undefined) return name;
    throw new UsageError(
      `Invalid ${kind} list '${text}'. Valid ${kind === 'state' ? 'states' : kind} are: ${valid.join(', ')}`,
    );
  });
}
