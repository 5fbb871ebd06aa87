import type { Series } from './common.ts';
import type { GroupStatus } from './groups.ts';
import type { Throughput } from './topics.ts';

export type CheckName =
  | 'brokers'
  | 'quorum'
  | 'partitions'
  | 'disks'
  | 'groups'
  | 'transactions'
  | 'connectors'
  | 'registry'
  | 'visibility';

/** `unknown` means that the console could not find out whether something is healthy. */
export type Severity = 'critical' | 'warning' | 'unknown' | 'notice';

export interface Problem {
  readonly severity: Severity;
  /** What is wrong. A colon separates the summary from a quoted error or a list of names. */
  readonly text: string;
  /** Backticks enclose a command. */
  readonly nextStep: string;
  /** The view that shows the details. */
  readonly link?: Link | undefined;
  /** The IDs by which other problems name this one as their cause, such as `broker:3`. */
  readonly ids?: readonly string[] | undefined;
  /** The IDs of the problems that would explain this one. Any check may report them, or none. */
  readonly causes?: readonly string[] | undefined;
  /** If this problem sums up many of one kind, their number and the worst 100 of them. */
  readonly parts?: { readonly total: number; readonly rows: readonly Problem[] } | undefined;
}

export interface Link {
  readonly to: 'topic' | 'group' | 'connector' | 'brokers';
  readonly name?: string;
  /** The record to start at, in a topic. */
  readonly at?: { readonly partition: number; readonly offset: number };
}

/**
 * The response of `GET C/health/CHECK`. Each check is a separate request, so that a slow or forbidden one does not hide
 * the others.
 */
export interface CheckResult {
  /** What was checked, such as "120 partitions". */
  readonly scope: string;
  /** The problems, worst first. The list is empty only if everything in the scope is known to be healthy. */
  readonly problems: readonly Problem[];
}

/** The response of `GET C/activity`. Each request samples the offsets, unless the last sample is still fresh. */
export interface Activity {
  /** The number of topics, without internal ones. */
  readonly topics: number;
  readonly groups: number;
  /** The records per second in these topics. */
  readonly throughput: Total;
  /** The lag of all groups, in offsets. */
  readonly lag: Total;
  readonly busiestTopics: readonly (Throughput & { readonly name: string })[];
  readonly slowestGroups: readonly (GroupStatus & { readonly groupId: string })[];
}

export interface Total {
  /** The current value. For a rate, it is the average of the last minute. */
  readonly now: number | undefined;
  readonly history: Series;
  /** The number of topics or groups that the latest value leaves out, because they could not be measured. */
  readonly unknownCount: number;
}
