/** The options of `startStreams`, and their validation. */
import { ConfigError, reasonInvalidTopicName } from '@skarab/base';
import type { ConsumerOptions, ProducerOptions } from '@skarab/client';
import { checkNames } from '@skarab/client/internal';
import { resolveSettings } from '@skarab/config/settings';
import { CLOSED_TAG } from '../core/runtime/closed-members.ts';
import type { ErrorHandler } from '../core/task/task-ports.ts';
import type { StreamsEvent } from './streams-events.ts';
import { type StreamsSettingOptions, type StreamsSettings, streamsSettings } from './streams-settings.ts';

const PRODUCER_OPTIONS = [
  'batchSize',
  'bufferMemory',
  'compression',
  'deliveryTimeoutMs',
  'gzipLevel',
  'lingerMs',
  'lz4Level',
  'maxBlockMs',
  'maxRequestSize',
  'zstdLevel',
] as const;

const CONSUMER_OPTIONS = [
  'clientRack',
  'defaultApiTimeoutMs',
  'fetchMaxBytes',
  'fetchMaxWaitMs',
  'fetchMinBytes',
  'maxPartitionFetchBytes',
] as const;

/** The options of `startStreams`. Only `applicationId` is required. */
export interface StreamsOptions extends StreamsSettingOptions {
  /** The application's group ID, and the prefix of its internal topics. All processes with this ID share the work. */
  readonly applicationId: string;
  /**
   * The error handler, which decides whether to skip a record that could not be decoded, processed or written. By
   * default, the record is skipped if `deadLetters` is set, and otherwise the application fails.
   */
  readonly onError?: ErrorHandler | undefined;
  /**
   * Called when a record is dropped, a task changes state, restoration makes progress, or a transaction is aborted. If
   * it throws or rejects, the application stops.
   */
  readonly onEvent?: ((event: StreamsEvent) => void) | undefined;
  /**
   * In a streams group: the member's tags, such as `{ zone: 'a' }`, like Java's `client.tag.*`. Brokers show them, and
   * can require some.
   */
  readonly clientTags?: Readonly<Record<string, string>> | undefined;
  /** Aborting this signal closes the application. */
  readonly signal?: AbortSignal | undefined;
  /** Producer options for batching, compression and timeouts. */
  readonly producer?: Pick<ProducerOptions, (typeof PRODUCER_OPTIONS)[number]> | undefined;
  /** Consumer options for fetching. They apply to both input topics and changelog restoration. */
  readonly consumer?: Pick<ConsumerOptions, (typeof CONSUMER_OPTIONS)[number]> | undefined;
}

export type StreamsConfig = StreamsSettings & Omit<StreamsOptions, keyof StreamsSettings>;

/**
 * Validates the options and fills in the defaults.
 *
 * @throws ConfigError
 */
export function streamsConfig(options: StreamsOptions): StreamsConfig {
  const own = ['applicationId', 'onError', 'onEvent', 'clientTags', 'signal', 'producer', 'consumer'];
  checkNames([...Object.keys(streamsSettings), ...own], { ...options });
  const applicationId = options?.applicationId;
  if (typeof applicationId !== 'string') throw new ConfigError('applicationId', null, '', 'applicationId is missing');
  if (reasonInvalidTopicName(applicationId) !== null)
    throw new ConfigError('applicationId', applicationId, "must consist of letters, digits, '.', '_' and '-'");
  checkNames(PRODUCER_OPTIONS, { ...options.producer });
  checkNames(CONSUMER_OPTIONS, { ...options.consumer });
  checkTags(options.clientTags ?? {});
  const settings = resolveSettings(streamsSettings, options);
  const { guarantee, commitIntervalMs, transactionTimeoutMs } = settings;
  if (guarantee === 'exactly-once' && commitIntervalMs * 2 > transactionTimeoutMs)
    throw new ConfigError(
      'commitIntervalMs',
      String(commitIntervalMs),
      `must be at most half of transactionTimeoutMs, which is ${transactionTimeoutMs}`,
    );
  if (settings.heartbeatIntervalMs >= settings.sessionTimeoutMs)
    throw new ConfigError(
      'heartbeatIntervalMs',
      String(settings.heartbeatIntervalMs),
      `must be less than sessionTimeoutMs, which is ${settings.sessionTimeoutMs}`,
    );
  return { ...options, ...settings };
}

function checkTags(tags: unknown): void {
  const isValid = ([key, value]: [string, unknown]): boolean => key !== CLOSED_TAG && typeof value === 'string';
  if (typeof tags !== 'object' || Array.isArray(tags) || !Object.entries(tags!).every(isValid))
    throw new ConfigError('clientTags', JSON.stringify(tags), `must be an object of strings, without ${CLOSED_TAG}`);
}
