/**
 * The states of a classic group, and the transitions between them.
 *
 * ```
 *            members join                all joined, or timed out           leader's assignment committed
 *   Empty ─────────────► PreparingRebalance ─────────────► CompletingRebalance ─────────────► Stable
 *     ▲                    │  ▲         ▲                          │                             │
 *     └── none joined ─────┘  │         └── a member joins, leaves, expires, or never syncs ─────┘
 *                             └──────────────── the same ──────────┘
 *   any ──► Dead: the shard was unloaded
 * ```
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
