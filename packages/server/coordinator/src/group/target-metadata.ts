/** Describes when a group's target assignment was computed, and for which group epoch. */

export interface TargetMetadata {
  /** The group epoch that the target assignment was computed for. */
  readonly epoch: number;
  /** When the target assignment was computed; 0 if that time is unknown or no target assignment was ever computed. */
  readonly timestampMs: number;
}

/**
 * The target metadata of a new group. A tombstone restores it, because compaction can remove the record that deleted
 * the group, and a new group with the same ID then inherits this state.
 */
export const NO_TARGET: TargetMetadata = { epoch: 1, timestampMs: 0 };

/**
 * Whether the next target assignment may be computed. An interval of 0 always allows it, even after the clock was set
 * back.
 */
export function isNextTargetDue({ timestampMs }: TargetMetadata, intervalMs: number, nowMs: number): boolean {
  return timestampMs === 0 || intervalMs === 0 || nowMs >= timestampMs + intervalMs;
}

/** Converts the value of a target assignment metadata record to `TargetMetadata`. `value` is null for a tombstone. */
export function computeTargetMetadata(
  value: { assignmentEpoch: number; assignmentTimestamp: bigint } | null,
): TargetMetadata {
  return value === null ? NO_TARGET : { epoch: value.assignmentEpoch, timestampMs: Number(value.assignmentTimestamp) };
}
