/**
 * The states of a classic group, and the transitions between them.
 *
 * - Empty becomes PreparingRebalance when a member joins.
 * - PreparingRebalance becomes CompletingRebalance when all members have joined, or when the rebalance times out. It
 *   becomes Empty if no member has joined.
 * - CompletingRebalance becomes Stable when the leader's assignment is committed.
 * - CompletingRebalance and Stable become PreparingRebalance when a member joins, leaves, expires or never syncs.
 * - Any state becomes Dead when the shard is unloaded.
 *
 * Source: org.apache.kafka.coordinator.group.classic.ClassicGroupState.
 */

/** The states, named as ListGroups returns them. */
export type ClassicGroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead';

const previousStates: Readonly<Record<ClassicGroupState, readonly ClassicGroupState[]>> = {
  Empty: ['PreparingRebalance'],
  PreparingRebalance: ['Stable', 'CompletingRebalance', 'Empty'],
  CompletingRebalance: ['PreparingRebalance'],
  Stable: ['CompletingRebalance'],
  Dead: ['Stable', 'PreparingRebalance', 'CompletingRebalance', 'Empty', 'Dead'],
};

export function canTransition(from: ClassicGroupState, to: ClassicGroupState): boolean {
  return previousStates[to].includes(from);
}

/** The generation of a group whose members already have an assignment. */
export interface StableGeneration {
  readonly generationId: number;
  readonly protocolType: string;
  readonly currentStateTimestampMs: number;
}
