/**
 * The rows of the README's table and of the chart. They are chosen in advance, whoever wins them. The only tail
 * latency is that beside backfills, which the disk causes. The ratios of the others do not repeat from run to run.
 */
import { type MetricName, metrics } from '../report/metrics.ts';
import { type Ratio, type Verdict, verdictOf } from '../stats/ratio.ts';
import { type Comparison, compare, type Published } from './published.ts';

const GROUPS: Readonly<Record<string, readonly (readonly [scenario: string, metric: MetricName, label: string])[]>> = {
  'Three nodes, three replicas, TLS and tiered storage, at a fixed rate': [
    ['production', 'brokerUsPerRecord', 'CPU time per record'],
    ['production', 'rssPeakMiB', 'Memory of all nodes'],
  ],
  'Replication without TLS, at a fixed rate': [
    ['replication', 'brokerUsPerRecord', 'CPU time per record, three replicas'],
    ['replication', 'singleReplicaUsPerRecord', 'CPU time per record, one replica'],
  ],
  'Three nodes, three replicas, light traffic in small batches': [
    ['small-batches', 'brokerUsPerRecord', 'CPU time per record, 100 active partitions'],
    ['idle-partitions-10000', 'brokerUsPerRecord', 'CPU time per record, 10,000 idle partitions'],
  ],
  'One node, while four backfills read from the disk': [['backfill', 'p99Ms', 'p99 latency of live traffic']],
  'One node': [
    ['produce-1k', 'recordsPerSecond', 'Produce 1 KiB records, one producer'],
    ['produce-100b-4c', 'recordsPerSecond', 'Produce 100 B records, four producers'],
    ['produce-100k-4c', 'mbPerSecond', 'Produce 100 KiB records, four producers'],
    ['consume-1k', 'recordsPerSecond', 'Consume 1 KiB records, one consumer'],
    ['raw-fetch-64k-16conn', 'mbPerSecond', 'Fetch 64 KiB batches, 16 connections'],
    ['cold-start', 'firstAckMs', 'Start to the first acknowledged record'],
    ['cold-start', 'rssIdleMiB', 'Memory when idle'],
  ],
};

export interface SummaryRow extends Comparison {
  /** Ends in † if the scenario has a caveat. */
  readonly label: string;
  readonly metric: MetricName;
  readonly ratio: Ratio;
  readonly verdict: Verdict;
}

export interface SummaryGroup {
  readonly title: string;
  readonly rows: readonly SummaryRow[];
}

/** Leaves out undecided rows, and those of scenarios that are not published. */
export function summaryGroups(all: readonly Published[]): SummaryGroup[] {
  const groups = Object.entries(GROUPS).map(([title, rows]) => ({
    title,
    rows: rows.flatMap(([scenario, metric, label]) => {
      const published = all.find(({ name }) => name === scenario);
      if (published === undefined) return [];
      const { skarab, jvm, ratio } = compare(published, metric);
      if (ratio === undefined) throw new Error(`the published scenario ${scenario} has no ratio of ${metric}`);
      const verdict = verdictOf(ratio, metrics[metric].better);
      if (verdict === 'undecided') return [];
      return [{ skarab, jvm, ratio, metric, verdict, label: published.caveats.length > 0 ? `${label} †` : label }];
    }),
  }));
  return groups.filter(({ rows }) => rows.length > 0);
}
