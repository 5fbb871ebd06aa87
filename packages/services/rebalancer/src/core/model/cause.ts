/**
 * Why the search has changed a partition. A later step can take an earlier one back, so each step records the change
 * that its reason is about, and a move shows only the reasons whose change it still makes.
 *
 * For example, broker 1 gets the leadership of a partition because it leads too few. Then its replica moves to broker 4
 * because broker 1 has too many replicas. Only the second reason explains the resulting move.
 */

/** A goal, and a description of the problem. */
export interface Reason {
  readonly goal: string;
  readonly text: string;
}

export interface Cause {
  readonly reason: Reason;
  /** The index of the broker that the reason is about. */
  readonly broker: number;
  /** What the step has changed on that broker. */
  readonly change: `${'gains' | 'loses'}-${'replica' | 'leader'}` | 'disk';
}
