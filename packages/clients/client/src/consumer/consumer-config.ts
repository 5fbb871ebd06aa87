/** Defines the consumer options, and derives the settings of the consumer's components from those options. */

import type { Buffer } from 'node:buffer';
import { ConfigError, type TopicPartition } from '@skarab/base';
import { resolveSettings } from '@skarab/config/settings';
import type { PositionReset, SkippedOffsets } from '../core/consumer/assigned-partition.ts';
import type { FetcherSettings } from '../core/consumer/fetcher.ts';
import type { Stall } from '../core/consumer/stall-watch.ts';
import type { Topics } from '../core/consumer/topic-selection.ts';
import type { Deserializer } from '../serde/serde.ts';
import type { ConnectionOptions, ConnectionSettings } from '../settings/connection-settings.ts';
import {
  type ConsumerSettings,
  consumerSettings,
  type ConsumerOptions as SettingOptions,
} from '../settings/consumer-settings.ts';
import { durationMs } from '../settings/duration.ts';

/** Called when partitions are assigned, revoked or lost. If it returns a promise, the rebalance waits for it. */
export type PartitionsListener = (partitions: readonly TopicPartition[]) => void | Promise<void>;

/** The callbacks through which a consumer reports rebalances and stalls. */
export interface ConsumerEvents {
  /**
   * Called with the partitions that the consumer has gained. The callback may `seek` in these partitions before their
   * first record is delivered. The list is empty if a rebalance brings no new partitions, even if it is the member's
   * first rebalance.
   */
  readonly onAssigned?: PartitionsListener | undefined;
  /**
   * Called before partitions go to other members. With `autoCommit`, their finished records have already been
   * committed.
   */
  readonly onRevoked?: PartitionsListener | undefined;
  /**
   * Called when partitions already belong to other members, because the group has removed this member. Their offsets
   * can no longer be committed.
   */
  readonly onLost?: PartitionsListener | undefined;
  /** Called once per stall, when the application, the heartbeats or the fetches have stopped making progress. */
  readonly onStalled?: ((stall: Stall) => void) | undefined;
  /**
   * Called when the consumer has skipped offsets that contain no record for the application. The callback must not call
   * the consumer, except to read its state.
   * @internal
   */
  readonly onSkipped?: ((skipped: SkippedOffsets) => void) | undefined;
  /**
   * Called when the consumer moves a position, because the position is no longer in its log. The callback must not call
   * the consumer, except to read its state.
   * @internal
   */
  readonly onReset?: ((reset: PositionReset) => void) | undefined;
}

/** The options of `Kafka.consumer()`. Connection settings given here override those of the `Kafka` object. */
export interface ConsumerOptions<Key = Buffer, Value = Buffer>
  extends SettingOptions,
    ConnectionOptions,
    ConsumerEvents {
  /** The topics to read, a regular expression for their names, or a function that returns whether to read a topic. */
  readonly topics?: string | readonly string[] | RegExp | ((topic: string) => boolean) | undefined;
  /** The deserializer for keys. By default, keys are buffers. */
  readonly key?: Deserializer<Key> | undefined;
  /** The deserializer for values. By default, values are buffers. */
  readonly value?: Deserializer<Value> | undefined;
  /** When this signal aborts, every loop ends after its current record, so that the consumer can be closed. */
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
  'onReset',
];

export type { Topics };

export interface ConsumerConfig {
  readonly settings: ConsumerSettings;
  readonly fetcher: FetcherSettings;
  readonly events: ConsumerEvents;
  readonly topics: Topics;
  /**
   * The first group protocol to try. If it is `consumer` and the group cannot use that protocol, the consumer falls
   * back to `classic`.
   */
  readonly firstProtocol: 'consumer' | 'classic';
  readonly key: Deserializer<unknown>;
  readonly value: Deserializer<unknown>;
  readonly signal: AbortSignal | undefined;
}

const asItIs: Deserializer<Uint8Array> = { deserialize: (bytes) => bytes };

/**
 * Validates the options and derives the settings of the consumer's components. `options` may include connection
 * settings.
 *
 * @throws ConfigError
 */
export function consumerConfig(
  options: Readonly<Record<string, unknown>>,
  connection: ConnectionSettings,
): ConsumerConfig {
  const settings = resolveSettings(consumerSettings, options);
  const { key, value, signal, topics = [], ...events } = options as ConsumerOptions<unknown, unknown>;
  const { groupId, sessionTimeoutMs, heartbeatIntervalMs } = settings;
  const isSubscribed = typeof topics === 'function' || topics instanceof RegExp || topics.length > 0;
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

/**
 * Returns the group protocol to try first. With the protocol `auto`, this depends on `partitionAssignmentStrategy`. If
 * that setting is given, the consumer starts with the classic protocol, because only the classic protocol uses it.
 */
function firstProtocolOf(
  { groupProtocol }: ConsumerSettings,
  options: Readonly<Record<string, unknown>>,
): 'consumer' | 'classic' {
  if (groupProtocol !== 'auto') return groupProtocol;
  return options['partitionAssignmentStrategy'] === undefined ? 'consumer' : 'classic';
}

/** @throws ConfigError */
export function topicsOf(topics: string | Topics): Topics {
  // Remove the flags g and y. They make a regular expression resume at the end of its previous match, so it would miss
  // topics.
  if (topics instanceof RegExp && (topics.global || topics.sticky))
    return new RegExp(topics.source, topics.flags.replace(/[gy]/g, ''));
  return topics instanceof RegExp || typeof topics === 'function' ? topics : topicNames(topics);
}

/**
 * Validates the topic names and returns a copy of the list, so that later changes by the caller have no effect.
 *
 * @throws ConfigError
 */
export function topicNames(topics: string | readonly string[]): string[] {
  const names = [topics].flat();
  for (const name of names) checkTopic(name);
  return names;
}

/**
 * Rejects an invalid topic name. In plain JavaScript it may be undefined, for example from an environment variable that
 * is not set.
 *
 * @throws ConfigError
 */
export function checkTopic(name: string): void {
  if (typeof name !== 'string') throw new ConfigError('topic', String(name), 'must be a string');
}

/** Converts `autoOffsetReset` to the timestamp of a ListOffsets request. Returns undefined for `none`. */
export function resetTimestamp({ autoOffsetReset }: ConsumerSettings, nowMs: number): number | undefined {
  if (autoOffsetReset === 'none') return undefined;
  if (autoOffsetReset === 'latest') return LATEST;
  if (autoOffsetReset === 'earliest') return EARLIEST;
  return nowMs - durationMs(autoOffsetReset.slice('by_duration:'.length));
}

/** Source: org.apache.kafka.common.requests.ListOffsetsRequest. */
export const LATEST = -1;
export const EARLIEST = -2;
