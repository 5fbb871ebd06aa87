import { flag, integer, list, restricting, type SettingsOf } from '@skarab/config/settings';
import { ratio } from './setting-types.ts';

/** The settings of anomaly detection and self-healing. */
export const anomalySettings = {
  /** How long an anomaly must last before it is reported. */
  alertMs: integer('anomaly.alert.threshold.ms', 60_000),
  /** The goals whose violation is an anomaly. If it is empty, the hard goals and the default goals are checked. */
  detectionGoals: list('anomaly.detection.goals', []),
  /**
   * A distribution goal counts as violated only if a broker is this many times further from the mean than a proposal
   * would allow.
   */
  violationMultiplier: ratio('goal.violation.distribution.threshold.multiplier', 2, 1, 100),
  /**
   * A broker counts as slow if its latency is above this threshold, and also above `slow.broker.peer.metric.margin`
   * times the median latency.
   */
  slowLatencyMs: integer('slow.broker.latency.threshold.ms', 100),
  /** A broker counts as slow only if its latency is above this multiple of the other brokers' median latency. */
  slowMultiplier: ratio('slow.broker.peer.metric.margin', 5, 1, 1000),
  /** Topics with a lower replication factor count as under-replicated, and self-healing raises it to this value. */
  targetFactor: integer('self.healing.target.topic.replication.factor', undefined, 1),
  /**
   * Whether the service moves partitions automatically to fix anomalies. The other `self.healing.*.enabled` settings
   * can turn this off for single kinds of anomaly.
   */
  heals: flag('self.healing.enabled', false),
  /** Whether self-healing moves the replicas off dead brokers. */
  healsDeadBrokers: restricting(flag('self.healing.broker.failure.enabled', true)),
  /** Whether self-healing moves replicas off full and failed disks. */
  healsDisks: restricting(flag('self.healing.disk.failure.enabled', true)),
  /** Whether self-healing demotes slow brokers. */
  healsSlowBrokers: restricting(flag('self.healing.metric.anomaly.enabled', true)),
  /** Whether self-healing raises the replication factor of topics. */
  healsTopics: restricting(flag('self.healing.topic.anomaly.enabled', true)),
  /** Whether self-healing rebalances the cluster when a goal is violated. */
  healsGoals: restricting(flag('self.healing.goal.violation.enabled', true)),
  /** The goals that self-healing optimizes after the hard goals. If it is empty, the default goals are used. */
  healingGoals: list('self.healing.goals', []),
  /**
   * How long a broker must be dead before self-healing moves its replicas. It should be longer than a broker restart.
   */
  deadHealingMs: integer('broker.failure.self.healing.threshold.ms', 1_800_000),
  /**
   * How long an anomaly other than a dead broker must last before self-healing starts. It is also the time between two
   * attempts for the same anomaly, and the pause of all self-healing after a stop.
   */
  healingMs: integer('self.healing.threshold.ms', 600_000),
  /**
   * If a larger fraction of the brokers is dead, self-healing does nothing, because the cause is more likely a
   * temporary outage.
   */
  maxDeadShare: restricting(ratio('fixable.failed.broker.percentage.threshold', 0.4, 0, 1)),
};

export type AnomalySettings = SettingsOf<typeof anomalySettings>;
