/**
 * The settings of consumers.
 */

import { choice, flag, integer, type OptionsOf, type Setting, type SettingsOf, text } from '@skarab/config/settings';
import type { CustomAssignor } from '../core/consumer/assignors/partition-assignor.ts';
import { durationMs } from './duration.ts';

/**
 * Where a consumer starts without a valid offset. `by_duration:` is followed by a duration in ISO 8601, such as
 * `by_duration:PT24H`.
 */
export type AutoOffsetReset = 'earliest' | 'latest' | 'none' | `by_duration:${string}`;

const RESETS = ['earliest', 'latest', 'none'];
const offsetReset: Setting<AutoOffsetReset> = {
  kafkaName: 'auto.offset.reset',
  fallback: 'latest',
  values: 'earliest, latest, none or by_duration:PnDTnHnMn.nS',
  accepts: (value) =>
    RESETS.includes(String(value)) || durationMs(/^by_duration:(.*)/.exec(String(value))?.[1] ?? '') >= 0,
  parse: (value) =>
    value
      .trim()
      .toLowerCase()
      .replace(/p.*$/, (duration) => duration.toUpperCase()),
};

export type Assignor = 'range' | 'roundrobin' | 'cooperative-sticky';

const JAVA_ASSIGNORS: Readonly<Record<string, Assignor>> = {
  'org.apache.kafka.clients.consumer.RangeAssignor': 'range',
  'org.apache.kafka.clients.consumer.RoundRobinAssignor': 'roundrobin',
  'org.apache.kafka.clients.consumer.CooperativeStickyAssignor': 'cooperative-sticky',
};
const isAssignor = (value: unknown): boolean =>
  Object.values(JAVA_ASSIGNORS).includes(value as Assignor) ||
  typeof (value as CustomAssignor | null)?.assign === 'function';
const assignors: Setting<readonly (Assignor | CustomAssignor)[]> = {
  kafkaName: 'partition.assignment.strategy',
  fallback: ['range', 'cooperative-sticky'],
  values: 'a list of range, roundrobin, cooperative-sticky and own assignors',
  accepts: (value) => Array.isArray(value) && value.length > 0 && value.every(isAssignor),
  parse: (value) => value.split(',').map((name) => JAVA_ASSIGNORS[name.trim()] ?? name.trim()),
};

/** The settings that apply to consumers. */
export const consumerSettings = {
  /**
   * The consumer group to join. Its members share the partitions and the committed offsets. Without a group, assign
   * partitions manually with `assign`.
   */
  groupId: text('group.id', undefined),
  /** Makes the consumer a static member: it keeps its partitions if it returns within the session timeout. */
  groupInstanceId: text('group.instance.id', undefined),
  /**
   * Who assigns the partitions: the broker (`consumer`, KIP-848) or a group member (`classic`). `auto` uses `consumer`
   * if the broker supports it, and `classic` otherwise.
   */
  groupProtocol: choice('group.protocol', 'auto', ['auto', 'consumer', 'classic']),
  /** The broker's assignor for the protocol `consumer`: `uniform` or `range`. Default: the broker's choice. */
  groupRemoteAssignor: text('group.remote.assignor', undefined),
  /**
   * The assignors for the `classic` protocol, in order of preference. The consumer keeps reading during a rebalance
   * only if `cooperative-sticky` is the only assignor.
   */
  partitionAssignmentStrategy: assignors,
  /**
   * The meaning depends on the group protocol:
   *
   * - `classic`: how long the group waits for a heartbeat before it removes this member.
   * - `consumer`: how long a static member keeps trying to rejoin after a crash. Its previous process may still hold
   *   the instance ID.
   */
  sessionTimeoutMs: integer('session.timeout.ms', 45_000),
  /** With the protocol `classic`, the time between heartbeats. */
  heartbeatIntervalMs: integer('heartbeat.interval.ms', 3000),
  /**
   * How long the application may work on the same records before the consumer leaves its group. Share consumers only
   * report a stall.
   */
  maxPollIntervalMs: integer('max.poll.interval.ms', 300_000, 1),
  /** The largest number of records in a batch. */
  maxPollRecords: integer('max.poll.records', 500, 1),
  /** Whether the offsets of finished records are committed regularly. */
  autoCommit: flag('enable.auto.commit', true),
  /** The time between automatic commits. */
  autoCommitIntervalMs: integer('auto.commit.interval.ms', 5000),
  /** Where to start if the group has no committed offset, or if the offset is no longer in the log. */
  autoOffsetReset: offsetReset,
  /** Whether to skip the records of transactions that are open or aborted. */
  isolationLevel: choice('isolation.level', 'read_uncommitted', ['read_uncommitted', 'read_committed']),
  /** How many bytes a broker waits for before it responds, up to `fetchMaxWaitMs`. */
  fetchMinBytes: integer('fetch.min.bytes', 1),
  /**
   * The maximum size of a fetch response. The consumer also stops fetching while its unread records reach this size.
   */
  fetchMaxBytes: integer('fetch.max.bytes', 52_428_800),
  /** How long a broker waits for `fetchMinBytes`. */
  fetchMaxWaitMs: integer('fetch.max.wait.ms', 500),
  /**
   * The maximum number of bytes per partition in a fetch response. A single batch that exceeds the limit is still
   * returned.
   */
  maxPartitionFetchBytes: integer('max.partition.fetch.bytes', 1_048_576),
  /** Whether the checksum of each batch is verified. */
  checkCrcs: flag('check.crcs', true),
  /** The rack of this consumer. Setting it lets the consumer read from replicas in the same rack. */
  clientRack: text('client.rack', ''),
  /** Whether brokers may create a topic when this consumer subscribes to it. */
  allowAutoTopicCreation: flag('allow.auto.create.topics', true),
  /** How long calls such as `commit` and `seek` may take. */
  defaultApiTimeoutMs: integer('default.api.timeout.ms', 60_000),
};

export type ConsumerSettings = SettingsOf<typeof consumerSettings>;
export type ConsumerOptions = OptionsOf<typeof consumerSettings>;
