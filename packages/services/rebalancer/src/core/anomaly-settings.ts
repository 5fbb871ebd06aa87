import { flag, integer, list, restricting, type SettingsOf } from '@skarab/config/settings';
import { ratio } from './setting-types.ts';

/** What the service reports as an anomaly, and what it heals. */
export const anomalySettings = {
  /** How long an anomaly must last before it is reported. */
  alertMs: integer('anomaly.alert.threshold.ms', 60_000),
  /** The goals whose violation is an anomaly. If it is empty, these are the hard goals and the default goals. */
  detectionGoals: list('anomaly.detection.goals', []),
  /** A distribution counts as violated if a broker is this many times further from the mean than a proposal would allow. */
  violationMultiplier: ratio('goal.violation.distribution.threshold.multiplier', 2, 1, 100),
  /** A broker is slow if its latency is above this, and also above the multiple of the median that follows. */
  slowLatencyMs: integer('slow.broker.latency.threshold.ms', 100),
  /** How many times the median latency of the other brokers makes a broker slow. */
  slowMultiplier: ratio('slow.broker.peer.metric.margin', 5, 1, 1000),
  /** Topics with fewer replicas count as under-replicated, and healing gives them this many. */
  targetFactor: integer('self.healing.target.topic.replication.factor', undefined, 1),
  /** Whether the service moves partitions on its own to heal anomalies. The five settings that follow can exclude some kinds. */
  heals: flag('self.healing.enabled', false),
  /** Whether healing moves the replicas off dead brokers. */
  healsDeadBrokers: restricting(flag('self.healing.broker.failure.enabled', true)),
  /** Whether healing moves replicas off full and failed disks. */
  healsDisks: restricting(flag('self.healing.disk.failure.enabled', true)),
  /** Whether healing demotes slow brokers. */
  healsSlowBrokers: restricting(flag('self.healing.metric.anomaly.enabled', true)),
  /** Whether healing raises the replication factor of topics. */
  healsTopics: restricting(flag('self.healing.topic.anomaly.enabled', true)),
  /** Whether healing rebalances the cluster when a goal is violated. */
  healsGoals: restricting(flag('self.healing.goal.violation.enabled', true)),
  /** The goals that follow the hard goals in healing. If it is empty, these are the default goals. */
  healingGoals: list('self.healing.goals', []),
  /** How long a broker must be dead before its replicas are moved. It should exceed the time of a restart. */
  deadHealingMs: integer('broker.failure.self.healing.threshold.ms', 1_800_000),
  /** How long any other anomaly must last before it is healed, and the time between two attempts for the same anomaly. */
  healingMs: integer('self.healing.threshold.ms', 600_000),
  /** If a larger share of the brokers is dead, nothing is healed, because the cause is more likely an outage that will end. */
  maxDeadShare: restricting(ratio('fixable.failed.broker.percentage.threshold', 0.4, 0, 1)),
};

export type AnomalySettings = SettingsOf<typeof anomalySettings>;
