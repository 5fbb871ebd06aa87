import { flag, integer, restricting, type SettingsOf, text } from '@skarab/config/settings';
import { bytes } from './setting-types.ts';

/** The settings for executing proposals. */
export const executionSettings = {
  /**
   * The topic that stores the latest execution and the execution lease. The first execution creates it. All rebalancers
   * of a cluster must use the same topic.
   */
  stateTopic: text('state.topic', '__skarab_rebalancer'),
  /**
   * Whether a move may leave a partition in fewer racks, or with more replicas in one rack. You need it to give up a
   * whole rack if there is no spare one.
   */
  allowsLowerRackSpread: flag('allow.lower.rack.spread', false),
  /** The maximum number of partitions that one broker sends or receives at a time. */
  movesPerBroker: restricting(integer('num.concurrent.partition.movements.per.broker', 10, 1)),
  /** The maximum number of partitions that move between brokers at a time, in the whole cluster. */
  movesInCluster: restricting(integer('max.num.cluster.partition.movements', 1250, 1)),
  /** The maximum number of replicas that move between the disks of one broker at a time. */
  diskMovesPerBroker: restricting(integer('num.concurrent.intra.broker.partition.movements', 2, 1)),
  /** The maximum number of leader changes at a time. */
  leaderMoves: restricting(integer('num.concurrent.leader.movements', 1000, 1)),
  /**
   * The upper limit of the replication throttle, in bytes per second for each broker. An execution starts at half of
   * this limit.
   */
  maxThrottle: restricting(bytes('default.replication.throttle', 104_857_600, 1)),
  /**
   * The lower limit of the replication throttle, in bytes per second. The throttle stays at this rate even if the
   * clients' latency is still high.
   */
  minThrottle: bytes('min.replication.throttle', 1_048_576, 1),
  /**
   * The throttle is halved while a broker is slow. A broker counts as slow if its latency has more than doubled since
   * before the execution, and has also risen by more than this many milliseconds.
   */
  latencyToleranceMs: integer('throttle.latency.tolerance.ms', 20),
  /** The longest time between two progress checks, and the shortest time between two changes of the throttle. */
  checkIntervalMs: integer('execution.progress.check.interval.ms', 1000, 10),
  /** How long a move waits for a dead broker, a failed disk or a partition without a leader before it is cancelled. */
  deadBrokerMs: integer('execution.dead.broker.timeout.ms', 60_000),
  /**
   * If the execution makes no progress for this long, the stuck moves are cancelled. It must exceed the time that
   * brokers need to delete the files of a removed replica.
   */
  stallMs: integer('execution.stall.timeout.ms', 300_000, 1),
  /**
   * The duration of the execution lease. If a rebalancer crashes, another one waits this long before it resumes the
   * execution.
   */
  leaseMs: integer('execution.lease.ms', 20_000, 500),
};

export type ExecutionSettings = SettingsOf<typeof executionSettings>;

/** The settings that can be changed while an execution runs. */
export const ADJUSTABLE = [
  'maxThrottle',
  'movesPerBroker',
  'movesInCluster',
  'diskMovesPerBroker',
  'leaderMoves',
] as const;
export type Adjustment = { readonly [Name in (typeof ADJUSTABLE)[number]]?: number | undefined };
