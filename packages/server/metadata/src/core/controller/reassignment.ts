/**
 * The replica lists of a partition during a reassignment.
 *
 * Stage 1 adds the new replicas, stage 2 waits until they are in the ISR, stage 3 removes the old replicas.
 * Source: org.apache.kafka.controller.PartitionReassignmentReplicas, PartitionReassignmentRevert; KIP-455.
 */
import { containsAll, sortedDifference, without } from '../replicas.ts';

/** The replicas of a partition, including those that are being added or removed. */
export interface ReassignmentReplicas {
  readonly removing: readonly number[];
  readonly adding: readonly number[];
  readonly replicas: readonly number[];
}

/** Stage 1: returns the lists for a reassignment from `current` to `target`. */
export function beginReassignment(current: readonly number[], target: readonly number[]): ReassignmentReplicas {
  const removing = sortedDifference(current, target);
  return { removing, adding: sortedDifference(target, current), replicas: [...target, ...removing] };
}

/**
 * Stage 3: returns the final replica list and ISR. Returns null if `isr` does not yet have the replicas that are needed
 * to complete the reassignment.
 */
export function tryCompleteReassignment(
  reassignment: ReassignmentReplicas,
  isr: readonly number[],
): { readonly replicas: readonly number[]; readonly isr: readonly number[] } | null {
  const { removing } = reassignment;
  if (removing.length === 0 && reassignment.adding.length === 0) return null;
  // A second reassignment may remove a replica that the first reassignment is adding, so exclude such replicas. JVM
  // Kafka would wait forever for such a replica to join the ISR.
  const adding = without(reassignment.adding, removing);
  const newIsr = without(isr, removing);
  const newReplicas = without(reassignment.replicas, removing);
  if (removing.length > 0 && (newIsr.length === 0 || newReplicas.length === 0)) return null;
  if (!containsAll(newIsr, adding)) return null;
  // If the reassignment reduces the number of replicas, all remaining replicas must be in the ISR. Otherwise completing
  // it would shrink the ISR unnecessarily.
  if (adding.length < removing.length && !containsAll(newIsr, newReplicas)) return null;
  return { replicas: newReplicas, isr: newIsr };
}

/**
 * Returns the replica lists that revert a reassignment. `unclean` is true if no previous replica is in the ISR, so that
 * one of them must be elected uncleanly.
 */
export function revertReassignment(
  reassignment: ReassignmentReplicas,
  isr: readonly number[],
): { readonly replicas: readonly number[]; readonly isr: readonly number[]; readonly unclean: boolean } {
  const replicas = without(reassignment.replicas, reassignment.adding);
  const remaining = without(isr, reassignment.adding);
  if (remaining.length > 0) return { replicas, isr: remaining, unclean: false };
  return { replicas, isr: replicas.slice(0, 1), unclean: true };
}
