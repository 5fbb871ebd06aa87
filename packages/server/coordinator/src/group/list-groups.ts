/**
 * Handles ListGroups for one shard, with groups of every type. The response reflects only committed records.
 *
 * Source: GroupMetadataManager.listGroups.
 */
import type { ListedGroup, ListGroupsRequest } from '@skarab/protocol';
import type { ShardDependencies } from './shard-dependencies.ts';

/** The filter of a ListGroups request. An empty set matches every group. An unknown state or type matches no group. */
export interface GroupFilter {
  readonly states: ReadonlySet<string>;
  readonly types: ReadonlySet<string>;
}

export function groupFilterOf({ statesFilter, typesFilter }: ListGroupsRequest): GroupFilter {
  return {
    states: new Set(statesFilter.map((state) => state.toLowerCase().trim())),
    types: new Set(typesFilter.map((type) => type.toLowerCase())),
  };
}

/** Returns the groups that match the filter. */
export function listGroups(
  { registry }: Pick<ShardDependencies, 'registry'>,
  { states, types }: GroupFilter,
): ListedGroup[] {
  const listed: ListedGroup[] = [];
  for (const group of registry.committed()) {
    if (states.size > 0 && !states.has(filterNameOf(group.stateName))) continue;
    if (types.size > 0 && !types.has(group.type)) continue;
    listed.push(group.asListedGroup());
  }
  return listed;
}

/**
 * Returns the name by which a ListGroups filter refers to a state. It is the state's name in lower case, except that
 * NotReady becomes `not_ready`.
 */
function filterNameOf(stateName: string): string {
  return stateName === 'NotReady' ? 'not_ready' : stateName.toLowerCase();
}
