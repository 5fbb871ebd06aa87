/** Sends a change of the ISR to the controller, and handles the result. */
import type { IsrProposal } from './isr-state.ts';
import type { Leadership } from './leadership.ts';
import type { ReplicationEnvironment } from './replication-environment.ts';

/**
 * Sends an ISR proposal, and retries until the controller has decided or the proposal is superseded. It is safe for
 * `replica` to lose its leadership while the proposal is in flight.
 */
export function proposeIsr(
  environment: ReplicationEnvironment,
  replica: { readonly leadership: Leadership | undefined },
  proposal: IsrProposal,
  onCommitted: () => void,
): void {
  environment.proposeIsr(proposal, (result) => {
    const previousSize = replica.leadership?.isr.length ?? 0;
    const outcome = replica.leadership?.onResult(proposal, result) ?? 'superseded';
    if (outcome === 'committed') environment.onIsrUpdate(proposal.isr.length > previousSize ? 'expanded' : 'shrunk');
    else if (outcome !== 'superseded') environment.onIsrUpdate('failed');
    if (outcome === 'retry') proposeIsr(environment, replica, proposal, onCommitted);
    else if (outcome === 'committed') onCommitted();
  });
}
