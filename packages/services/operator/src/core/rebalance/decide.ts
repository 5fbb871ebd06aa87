/**
 * The state machine of a KafkaRebalance. The state is stored as the `type` of the resource's first status condition. A
 * state is always written before its work begins.
 */
import { annotationOf, isAnnotated } from '../objects.ts';
import type { RebalanceResource } from './resource.ts';

export const COMMAND = 'strimzi.io/rebalance';
/** The reason of the NotReady condition if an execution has not completed all its moves. */
const FAILED = 'RebalanceFailed';

export type State = 'PendingProposal' | 'ProposalReady' | 'Rebalancing' | 'Stopped' | 'Ready' | 'NotReady';

export type RebalanceStep =
  | { readonly type: 'enter'; readonly state: State; readonly reason?: string }
  /**
   * `consume` removes the annotation that holds the user's command. `follow` reports the execution's progress. `rest`
   * does nothing.
   */
  | { readonly type: 'propose' | 'start' | 'follow' | 'stop' | 'consume' | 'rest' };

type Execution = { readonly state: string; readonly isOpen: boolean };

const enter = (state: State): RebalanceStep => ({ type: 'enter', state });

/**
 * Reads the state from the status. It is undefined for a new or paused resource. A rejected proposal counts as
 * PendingProposal, so that it is retried.
 */
export function stateOf({ status }: RebalanceResource): State | undefined {
  const { type, reason } = status?.conditions?.[0] ?? {};
  if (type === 'NotReady') return reason === FAILED ? type : 'PendingProposal';
  return type === 'ReconciliationPaused' ? undefined : (type as State | undefined);
}

/**
 * Returns the next step. `execution` is the execution with the resource's `sessionId`, or undefined if it has not
 * started or a newer one has replaced it.
 */
export function decideRebalance(resource: RebalanceResource, execution: Execution | undefined): RebalanceStep {
  const state = stateOf(resource);
  const command = annotationOf(resource, COMMAND);
  const { generation } = resource.metadata;
  const { sessionId, observedGeneration } = resource.status ?? {};
  const isChanged = (sessionId === undefined ? observedGeneration : Number.parseInt(sessionId, 10)) !== generation;
  const isStale = isChanged || command === 'refresh';
  if (execution?.isOpen) {
    if (isStale || command === 'stop') return { type: 'stop' };
    return { type: command === undefined ? 'follow' : 'consume' };
  }

  if (state === undefined || state === 'PendingProposal') {
    if (command === 'stop') return enter('Stopped');
    if (state === undefined) return execution === undefined || isStale ? enter('PendingProposal') : endOf(execution);
    // An `approve` annotation that is set before the proposal exists is kept, and applies once the proposal is ready.
    return { type: command === undefined || command === 'approve' ? 'propose' : 'consume' };
  }

  if (isStale) return enter('PendingProposal');
  if (state === 'Rebalancing' && execution !== undefined) return endOf(execution);
  if ((state === 'Rebalancing' || state === 'ProposalReady') && command === 'stop') return enter('Stopped');
  if (
    state === 'ProposalReady' &&
    (command === 'approve' || isAnnotated(resource, 'strimzi.io/rebalance-auto-approval'))
  )
    return enter('Rebalancing');
  if (command !== undefined) return { type: 'consume' };
  return { type: state === 'Rebalancing' ? 'start' : 'rest' };
}

function endOf({ state }: Execution): RebalanceStep {
  return state === 'failed'
    ? { type: 'enter', state: 'NotReady', reason: FAILED }
    : enter(state === 'succeeded' ? 'Ready' : 'Stopped');
}
