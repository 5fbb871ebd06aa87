export type CheckName = 'brokers' | 'partitions' | 'quorum' | 'groups' | 'transactions' | 'disks' | 'connectors';

export interface Problem {
  readonly severity: 'critical' | 'warning' | 'notice';
  /** What is wrong, in one sentence. */
  readonly text: string;
  readonly nextStep: string;
  /** The view that shows the details. */
  readonly link?: { readonly to: 'topic' | 'group' | 'connector' | 'brokers'; readonly name?: string } | undefined;
}

/**
 * The response of `GET C/health/CHECK`. Each check is a separate request, so that a slow or forbidden one does not hide
 * the others.
 */
export interface CheckResult {
  /** What was checked, such as "120 partitions of 14 topics". */
  readonly scope: string;
  /** The problems, worst first. If there are too many, a final entry says how many were left out. */
  readonly problems: readonly Problem[];
}

/**
 * The response of `GET C/activity`, which the overview polls every few seconds. Each request takes a new sample unless
 * the last one is still fresh.
 */
export interface MetricsSample {
  readonly topics: number;
  readonly partitions: number;
  readonly groups: number;
  /** The samples of the last ten minutes, oldest first. */
  readonly samples: readonly Sample[];
}

export interface Sample {
  readonly timeMs: number;
  /** The growth of the end offsets per second, over all non-internal topics. It is null in the first sample. */
  readonly recordsPerSecond: number | null;
  /** The total lag of all groups, in offsets. */
  readonly lag: number;
}
