/** The settings of a streams application. A setting without an equivalent in Java has an empty property name. */
import {
  checkedList,
  checkedText,
  choice,
  flag,
  integer,
  type OptionsOf,
  type Setting,
  type SettingsOf,
  text,
} from '@skarab/config/settings';
import { CHECK_CODES, type CheckCode } from './streams-events.ts';

const MAX_BYTES = Number.MAX_SAFE_INTEGER;

/** The settings of a Streams application. */
export const streamsSettings = {
  /**
   * The processing guarantee. With `exactly-once`, outputs, changelogs and offsets are committed in one transaction, so
   * a crash changes no result. With `at-least-once`, outputs are visible before the commit, and the records since the
   * last commit are processed twice after a crash.
   */
  guarantee: choice('processing.guarantee', 'exactly-once', ['exactly-once', 'at-least-once']),
  /**
   * The time between commits. Updates in the record cache wait for the next commit. With `exactly-once`, outputs also
   * become visible only then.
   */
  commitIntervalMs: integer('commit.interval.ms', 100),
  /**
   * How long a transaction may stay open. If a member crashes, the next owners of its tasks wait at most this long for
   * its last transaction to end.
   */
  transactionTimeoutMs: integer('transaction.timeout.ms', 10_000, 100),
  /**
   * The kind of group. With `auto`, an existing classic group stays classic, and any other group is a streams group if
   * the brokers support that.
   */
  groupProtocol: choice('group.protocol', 'auto', ['auto', 'streams', 'classic']),
  /**
   * What `close` does with the member's tasks. With `auto`, members that keep running take them over, but a streams
   * group whose members all close keeps its assignment for one session timeout. With `always`, the member leaves at
   * once. With `never`, its tasks wait for its restart, at most for the session timeout.
   * `for-java` is like `always`, and also prepares the offsets for Java's library.
   */
  leaveGroup: choice('', 'auto', ['auto', 'always', 'never', 'for-java']),
  /**
   * Makes this a static member, under a name that no other member has. After `close`, its tasks wait for the next
   * member with this name, at most for the session timeout, unless `leaveGroup` is `always` or `for-java`. In a streams
   * group, this needs brokers of Kafka 4.4.
   */
  groupInstanceId: checkedText('group.instance.id', "letters, digits, '.', '_' and '-'", (id) =>
    /^[\w.-]{1,249}$/.test(id),
  ),
  /** In a streams group: whether to send the topology's description to brokers that ask for it. */
  topologyDescriptionPush: flag('topology.description.push.enabled', true),
  /** In a classic group: how many other members keep a copy of each task's state. */
  standbyReplicas: integer('num.standby.replicas', 0),
  /**
   * In a classic group: how many changelog offsets a member's state may lack when a task moves to it. If it lacks more,
   * the member first warms up while the task keeps running elsewhere.
   */
  acceptableRecoveryLag: integer('acceptable.recovery.lag', 10_000),
  /** In a classic group: how long the tasks of a dead member are paused. */
  sessionTimeoutMs: integer('session.timeout.ms', 45_000, 1),
  /** In a classic group: the time between heartbeats, and so how soon a member learns of a rebalance. */
  heartbeatIntervalMs: integer('heartbeat.interval.ms', 1000, 1),
  /** How long the group waits for this member to give up a task, before it removes the member. */
  rebalanceTimeoutMs: integer('max.poll.interval.ms', 300_000, 1),
  /**
   * Where an input starts if it has no committed offset, or if the committed offset is no longer in the log. With
   * `none`, the application fails instead. `latest` does not apply to tables, which need all their rows.
   */
  autoOffsetReset: choice('auto.offset.reset', 'earliest', ['earliest', 'latest', 'none']),
  /** The replication factor of the internal topics. Default: the broker's `default.replication.factor`. */
  replicationFactor: integer('replication.factor', undefined, 1, 0x7fff),
  /**
   * Where state is kept. `sqlite` uses files under `stateDirectory`. `memory` uses the process's memory, and has no
   * size limit.
   */
  engine: choice('default.dsl.store', 'sqlite', ['sqlite', 'memory']),
  /**
   * The directory for local state, which several applications and members may share. Default: `skarab-streams-USER` in
   * the system's temporary directory.
   */
  stateDirectory: text('state.dir', undefined),
  /** The memory limit for cached entries of all state stores, including changes that are not on disk yet. */
  stateCacheBytes: integer('', 67_108_864, 0, MAX_BYTES),
  /**
   * The total size of the record caches, which keep only the latest update of each key until the next commit. With 0,
   * every update is forwarded.
   */
  recordCacheBytes: integer('statestore.cache.max.bytes', 10_485_760, 0, MAX_BYTES),
  /**
   * How long committed changes may stay in memory before they are written to disk. After a crash, the unwritten changes
   * are restored from the changelogs.
   */
  checkpointIntervalMs: integer('', 10_000),
  /** How long a member keeps the state of a task that it no longer has, in case the task comes back. */
  stateCleanupDelayMs: integer('state.cleanup.delay.ms', 600_000, 1),
  /** How often processed records are deleted from the repartition topics. */
  purgeIntervalMs: integer('repartition.purge.interval.ms', 30_000),
  /**
   * How long a task with several inputs waits for new records on an input that has no lag. With -1, it does not even
   * wait for an input that has lag.
   */
  maxTaskIdleMs: integer('max.task.idle.ms', 0, -1),
  /**
   * How long an input partition may be without new records before windows and joins stop waiting for it. A longer time
   * tolerates longer stalls of a producer, and delays final results by as much while a partition is quiet.
   */
  partitionIdleMs: integer('', 5000),
  /** The maximum number of records that a task buffers for each input partition. */
  maxQueuedRecords: integer('buffered.records.per.partition', 1000, 1),
  /**
   * The address at which this member serves interactive queries, as HOST:PORT. Other members report it in `ownerOf` and
   * `NotOwnerError`.
   */
  applicationServer: checkedText('application.server', 'HOST:PORT', (value) => parseAddress(value) !== undefined),
  /**
   * The dead letter queue (DLQ) topic for records that could not be deserialized, processed or produced. If it is set,
   * such records are skipped unless `onError` decides otherwise.
   */
  deadLetters: text('errors.dead.letter.queue.topic.name', undefined),
  /**
   * The codes of the checks whose failure is only a `warning` event, and does not end the application. Each accepts
   * wrong results, so set it for one start only.
   */
  tolerate: checkedList('', CHECK_CODES.join(', '), (code) => CHECK_CODES.includes(code as CheckCode)) as Setting<
    readonly CheckCode[]
  >,
};

/** The settings that a streams group takes from the brokers instead. */
export const CLASSIC_SETTINGS = [
  'standbyReplicas',
  'acceptableRecoveryLag',
  'sessionTimeoutMs',
  'heartbeatIntervalMs',
] as const;

export type StreamsSettings = SettingsOf<typeof streamsSettings>;
export type StreamsSettingOptions = OptionsOf<typeof streamsSettings>;

/** The address at which a member serves interactive queries. */
export interface MemberAddress {
  /** The host from the member's `applicationServer` option. */
  readonly host: string;
  /** The port from the member's `applicationServer` option. */
  readonly port: number;
}

export function parseAddress(text: string): MemberAddress | undefined {
  const [, host, port] = /^\[?([^\]/]+?)\]?:(\d+)$/.exec(text) ?? [];
  return host !== undefined && Number(port) <= 0xffff ? { host, port: Number(port) } : undefined;
}
