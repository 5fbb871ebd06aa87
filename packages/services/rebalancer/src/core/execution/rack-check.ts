/**
 * Checks that a move does not make the rack spread of its partition worse. It uses nothing of the search, so it also
 * catches the search's mistakes, a plan that was edited, and a broker that has changed its rack.
 *
 * A broker that is down keeps its rack. For example, a partition has replicas in the racks a, b and c, and the only
 * broker of c is restarting. Moving the replica from b to a is rejected, although only a and b have live brokers.
 */
import type { ExecutionSettings } from '../execution-settings.ts';
import { formatCount } from '../format.ts';
import type { Move } from '../proposal/proposal.ts';

/** The rebalancer's own topic is exempt, so that it never prevents the removal of a broker. */
export const isRackChecked = ({ topic }: Move, settings: ExecutionSettings): boolean =>
  !settings.allowsLowerRackSpread && topic !== settings.stateTopic;

/** Describes how the move would make the spread worse, or returns undefined. `racks` comes from `racksOf`. */
export function findRackRegression(
  { from, to }: Pick<Move, 'from' | 'to'>,
  racks: ReadonlyMap<number, string>,
): string | undefined {
  const count = (ids: readonly number[]) => Map.groupBy(ids, (id) => racks.get(id) ?? id);
  const before = count(from);
  const after = count(to);
  const largest = (groups: typeof before): number => Math.max(...groups.values().map(({ length }) => length));

  if (after.size < Math.min(before.size, to.length))
    return `it would be in ${formatCount(after.size, 'rack')} instead of ${before.size}`;
  if (to.length <= from.length && largest(after) > largest(before))
    return `it would have ${largest(after)} replicas in one rack`;

  // A broker with an unknown rack may be in the very rack that a replica moves to.
  const unknown = to.find((id) => !racks.has(id));
  const leavesRack = before.keys().some((rack) => typeof rack === 'string' && !after.has(rack));
  const entersRack = after.keys().some((rack) => !before.has(rack));
  if (unknown !== undefined && leavesRack && entersRack)
    return `it would change racks while broker ${unknown} is down, whose rack is unknown`;
  return undefined;
}
