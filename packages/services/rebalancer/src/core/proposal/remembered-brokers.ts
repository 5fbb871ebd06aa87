/**
 * The brokers that earlier executions have removed or demoted. Later proposals give them no replicas or no leaders,
 * because an empty broker that waits to be shut down looks just like a new one.
 */
import type { Proposal, RememberedBrokers } from './proposal.ts';

export const NONE_REMEMBERED: RememberedBrokers = { removedBrokers: [], demotedBrokers: [] };

/**
 * Returns what is remembered once the proposal's execution starts. A broker is forgotten when it is added again, or
 * when a request deliberately gives it replicas or leaders, as an undo does.
 */
export function rememberAfter(proposal: Proposal, before: RememberedBrokers): RememberedBrokers {
  const { operation, namedBrokers, brokers } = proposal;
  const revise = (ids: readonly number[], kind: string, field: 'replicas' | 'leaders', avoided: readonly number[]) => {
    const isBack = (id: number): boolean =>
      (operation === 'add-brokers' && namedBrokers.includes(id)) ||
      (!avoided.includes(id) && brokers.some((one) => one.id === id && one.after[field] > one.before[field]));
    return [...new Set([...ids.filter((id) => !isBack(id)), ...(operation === kind ? namedBrokers : [])])];
  };

  return {
    removedBrokers: revise(before.removedBrokers, 'remove-brokers', 'replicas', proposal.excludedBrokers),
    demotedBrokers: revise(before.demotedBrokers, 'demote-brokers', 'leaders', proposal.demotedBrokers),
  };
}

/** Whether a proposal is worth executing. Removing an empty broker moves nothing, but must be remembered. */
export function hasEffect(proposal: Proposal): boolean {
  const before = proposal.preconditions;
  const after = rememberAfter(proposal, before);
  return (
    proposal.moves.length > 0 ||
    after.removedBrokers.length !== before.removedBrokers.length ||
    after.demotedBrokers.length !== before.demotedBrokers.length
  );
}
