/**
 * The options of a consumer, and what they mean for its parts.
 */
import type { Buffer } from 'node:buffer';
import { ConfigError } from '@skarab/base';
import type { SkippedOffsets } from '../core/consumer/assigned-partition.ts';
import type { TopicPartition } from '../core/consumer/assignment.ts';
import type { FetcherSettings } from '../core/consumer/fetcher.ts';
import type { Stall } from '../core/consumer/stall-watch.ts';
import type { Deserializer } from '../serde/serde.ts';
import type { ConnectionOptions, ConnectionSettings } from '../settings/connection-settings.ts';
import {
  type ConsumerSettings,
  consumerSettings,
  type ConsumerOptions as SettingOptions,
} from '../settings/consumer-settings.ts';
import { durationMs } from '../settings/duration.ts';
import { resolveSettings } from '../settings/resolve-settings.ts';

/** Called when partitions come or go. The group waits for a returned promise. */
export type PartitionsListener = (partitions: readonly TopicPartition[]) => void | Promise<void>;

export interface ConsumerEvents {
  /**
   * The consumer has new partitions. It may `seek` in them before the first record. The list is empty after a rebalance without new partitions, such as
   * the first one of a member that gets none.
   */
  readonly onAssigned?: PartitionsListener | undefined;
  /** Partitions go to other members. Their finished records have been committed. */
  readonly onRevoked?: PartitionsListener | undefined;
  /** Partitions belong to other members already, because the group had removed this one. */
  readonly onLost?: PartitionsListener | undefined;
  /** Something has stopped: the application, the heartbeats or the fetches. Called once for each time. */
  readonly onStalled?: ((stall: Stall) => void) | undefined;
  /**
   * The consumer has passed offsets without handing out a record. The callback must not call the consumer, except to read its state.
   * @internal
   */
  readonly onSkipped?: ((skipped: SkippedOffsets) => void) | undefined;
}

export interface ConsumerOptions<Key = Buffer, Value = Buffer>
  extends SettingOptions,
    ConnectionOptions,
    ConsumerEvents {
  /** The topics to read, or a regular expression for their names. */
  readonly topics?: string | readonly string[] | RegExp | undefined;
  /** Default: bytes. */
  readonly key?: Deserializer<Key> | undefined;
  /** Default: bytes. */
  readonly value?: Deserializer<Value> | undefined;
  /** Ends the loops over records after the current one, so that the consumer can be closed. */
  readonly signal?: AbortSignal | undefined;
}

export const CONSUMER_OPTIONS = [
  'topics',
  'key',
  'value',
  'signal',
  'onAssigned',
  'onRevoked',
  'onLost',
  'onStalled',
  'onSkipped',
];

export type Topics = readonly string[] | RegExp;

export interface ConsumerConfig {
  readonly settings: ConsumerSettings;
  readonly fetcher: FetcherSettings;
  readonly events: ConsumerEvents;
  readonly topics: Topics;
  /** The first protocol to try; `classic` follows if the group cannot use `consumer`. */
  readonly firstProtocol: 'consumer' | 'classic';
  readonly key: Deserializer<unknown>;
  readonly value: Deserializer<unknown>;
  readonly signal: AbortSignal | undefined;
}

const asItIs: Deserializer<Uint8Array> = { deserialize: (bytes) => bytes };

/** `options` may contain settings of connections too. Errors: `ConfigError`. */
export function consumerConfig(
  options: Readonly<Record<string, unknown>>,
  connection: ConnectionSettings,
): ConsumerConfig {
  const settings = resolveSettings(consumerSettings, options);
  const { key, value, signal, topics = [], ...events } = options as ConsumerOptions<unknown, unknown>;
  const { groupId, sessionTimeoutMs, heartbeatIntervalMs } = settings;
  const isSubscribed = topics instanceof RegExp || topics.length > 0;
  if (isSubscribed && groupId === undefined)
    throw new ConfigError('groupId', null, '', 'topics requires a groupId; use assign() to read without a group');
  if (heartbeatIntervalMs >= sessionTimeoutMs)
    throw new ConfigError('heartbeatIntervalMs', String(heartbeatIntervalMs), 'must be less than sessionTimeoutMs');
  return {
    settings,
    fetcher: { ...settings, ...connection, isolation: settings.isolationLevel, rack: settings.clientRack },
    events,
    topics: topicsOf(topics),
    firstProtocol: firstProtocolOf(settings, options),
    key: key ?? asItIs,
    value: value ?? asItIs,
    signal,
  };
}

/** Members that choose an assignor need the protocol that has them. */
function firstProtocolOf(
  { groupProtocol }: ConsumerSettings,
  options: Readonly<Record<string, unknown>>,
): 'consumer' | 'classic' {
  if (groupProtocol !== 'auto') return groupProtocol;
  return options['partitionAssignmentStrategy'] === undefined ? 'consumer' : 'classic';
}

export function topicsOf(topics: string | Topics): Topics {
  // With the flags g and y, a regular expression continues where its last match has ended, and misses topics.
  if (topics instanceof RegExp && (topics.global || topics.sticky))
    return new RegExp(topics.source, topics.flags.replace(/[gy]/g, ''));
  return typeof topics === 'string' ? [topics] : topics;
}

/** Returns the timestamp for ListOffsets that `autoOffsetReset` means; undefined for `none`. */
export function resetTimestamp({ autoOffsetReset }: ConsumerSettings, nowMs: number): number | undefined {
  if (autoOffsetReset === 'none') return undefined;
  if (autoOffsetReset === 'latest') return LATEST;
  if (autoOffsetReset === 'earliest') return EARLIEST;
  return nowMs - durationMs(autoOffsetReset.slice('by_duration:'.length));
}

/** Source: org.apache.kafka.common.requests.ListOffsetsRequest. */
export const LATEST = -1;
export const EARLIEST = -2;
