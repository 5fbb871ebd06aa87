import { integer, restricting, type SettingsOf, text } from '@skarab/config/settings';
import { bytes } from './setting-types.ts';

/** The execution of proposals. */
export const executionSettings = {
  /** The topic that holds the latest execution and the lease on it. The first execution creates it. All rebalancers of a cluster must use the same one. */
  stateTopic: text('state.topic', '__skarab_rebalancer'),
  /** How many partitions one broker sends or receives at a time. */
  movesPerBroker: restricting(integer('num.concurrent.partition.movements.per.broker', 10, 1)),
  /** How many partitions move between brokers at a time. */
  movesInCluster: restricting(integer('max.num.cluster.partition.movements', 1250, 1)),
  /** How many replicas move between the disks of one broker at a time. */
  diskMovesPerBroker: restricting(integer('num.concurrent.intra.broker.partition.movements', 2, 1)),
  /** How many leaders change at a time. */
  leaderMoves: restricting(integer('num.concurrent.leader.movements', 1000, 1)),
  /** The most bytes per second that a broker copies. An execution begins at half of it. */
  maxThrottle: restricting(bytes('default.replication.throttle', 104_857_600, 1)),
  /** The rate below which the throttle does not fall, however slow the clients' requests are. */
  minThrottle: bytes('min.replication.throttle', 1_048_576, 1),
  /** The throttle is halved while a broker's latency is more than twice what it was before the execution, and also higher by this much. */
  latencyToleranceMs: integer('throttle.latency.tolerance.ms', 20),
  /** The longest time between two checks of the progress, and the time between two changes of the throttle. */
  checkIntervalMs: integer('execution.progress.check.interval.ms', 1000, 10),
  /** How long a move waits for a dead broker, a failed disk or a partition without a leader. It is then cancelled. */
  deadBrokerMs: integer('execution.dead.broker.timeout.ms', 60_000),
  /** After this time without any progress, the moves that are stuck are cancelled. It must exceed the time in which brokers delete the files of a removed replica. */
  stallMs: integer('execution.stall.timeout.ms', 300_000, 1),
  /** How long another rebalancer waits before it continues the execution of one that has crashed. */
  leaseMs: integer('execution.lease.ms', 20_000, 500),
};

export type ExecutionSettings = SettingsOf<typeof executionSettings>;
