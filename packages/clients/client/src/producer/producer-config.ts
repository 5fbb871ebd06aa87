/**
 * Defines the producer options, and derives the settings of the producer's components from those options.
 *
 * Source: org.apache.kafka.clients.producer.ProducerConfig, for the rules that involve several settings.
 */

import { ConfigError } from '@skarab/base';
import { resolveSettings } from '@skarab/config/settings';
import type { SenderSettings } from '../core/producer/sender.ts';
import type { Serializer } from '../serde/serde.ts';
import type { ConnectionOptions, ConnectionSettings } from '../settings/connection-settings.ts';
import {
  type ProducerSettings,
  producerSettings,
  type ProducerOptions as SettingOptions,
} from '../settings/producer-settings.ts';
import type { IntakeSettings, Serializers } from './record-intake.ts';
import type { FailedWrites } from './write-error.ts';

/** The options of `Kafka.producer()`. Connection settings given here override those of the `Kafka` object. */
export interface ProducerOptions<Key = string | Uint8Array, Value = string | Uint8Array>
  extends SettingOptions,
    ConnectionOptions {
  /** The serializer for keys. By default, strings and bytes are written as they are. */
  readonly key?: Serializer<Key> | undefined;
  /** The serializer for values. By default, strings and bytes are written as they are. */
  readonly value?: Serializer<Value> | undefined;
  /**
   * Called when records that were passed to `write` have failed. Without this callback, `flush` and `close` reject with
   * a `WriteError`.
   */
  readonly onError?: ((failed: FailedWrites) => void) | undefined;
  /**
   * Aborting this signal closes the producer at once and fails its pending records. Records that were passed to `write`
   * are reported to `onError`. If there is no `onError`, `close` throws the error.
   */
  readonly signal?: AbortSignal | undefined;
}

export interface ProducerConfig {
  readonly sender: SenderSettings;
  readonly intake: IntakeSettings;
  readonly serializers: Serializers;
  readonly onError: ((failed: FailedWrites) => void) | undefined;
  readonly signal: AbortSignal | undefined;
  readonly transactions: Pick<ProducerSettings, 'transactionTimeoutMs' | 'maxBlockMs'>;
}

const MAX_IN_FLIGHT_IF_IDEMPOTENT = 5;
/**
 * The maximum batch size unless `batchSize` is set. It is large, because each request costs as much CPU time as
 * hundreds of records.
 */
const MAX_BATCH_BYTES = 256 * 1024;
const asItIs: Serializer<unknown> = { serialize: (value) => value as string | Uint8Array };

/**
 * Validates the options and derives the settings of the producer's components. `options` may include connection
 * settings.
 *
 * @throws ConfigError
 */
export function producerConfig(
  options: Readonly<Record<string, unknown>>,
  connection: ConnectionSettings,
): ProducerConfig {
  const settings = resolveSettings(producerSettings, options);
  const { key, value, onError, signal } = options as ProducerOptions<unknown, unknown>;
  const { requestTimeoutMs, retryBackoffMs, retryBackoffMaxMs } = connection;
  const { batchSize, compression, transactionalId, maxRequestSize } = settings;
  const isIdempotent = checkIdempotence(settings, options);
  const deliveryTimeoutMs = deliveryTimeoutOf(settings, requestTimeoutMs, options);
  const compressionLevel = { none: undefined, snappy: undefined, ...levelsOf(settings) }[compression];

  return {
    sender: {
      ...settings,
      acks: settings.acks === 'all' ? -1 : settings.acks,
      isIdempotent,
      isEager: options['lingerMs'] === undefined,
      deliveryTimeoutMs,
      transactionalId,
      requestTimeoutMs,
      retryBackoffMs,
      retryBackoffMaxMs,
    },
    intake: {
      ...settings,
      batchSize,
      maxRequestSize,
      preferredRack: preferredRackOf(settings),
      maxBatchSize: isIdempotent ? maxBatchSizeOf(settings, options) : batchSize,
      // Keep a topic's metadata as long as records may be pending, because they need the leader of their partition.
      topicMaxIdleMs: Math.max(settings.metadataMaxIdleMs, settings.maxBlockMs, deliveryTimeoutMs),
      batchOptions: { compression, compressionLevel, isTransactional: transactionalId !== undefined },
    },
    serializers: { key: key ?? asItIs, value: value ?? asItIs },
    onError,
    signal,
    transactions: settings,
  };
}

/**
 * Returns the size to which batches may grow. Only idempotent producers let batches grow beyond `batchSize`. The broker
 * may reject a large batch, which must then be split. Without sequence numbers, splitting would reorder the records.
 */
function maxBatchSizeOf(
  { batchSize, maxRequestSize }: ProducerSettings,
  options: Readonly<Record<string, unknown>>,
): number {
  return options['batchSize'] === undefined
    ? Math.max(batchSize, Math.min(MAX_BATCH_BYTES, maxRequestSize))
    : batchSize;
}

function preferredRackOf({ rackAwarePartitioning, clientRack }: ProducerSettings): string | undefined {
  if (!rackAwarePartitioning) return undefined;
  if (clientRack.trim() === '') throw new ConfigError('rackAwarePartitioning', 'true', 'requires clientRack');
  return clientRack;
}

function levelsOf({ gzipLevel, lz4Level, zstdLevel }: ProducerSettings): Record<'gzip' | 'lz4' | 'zstd', number> {
  return { gzip: gzipLevel, lz4: lz4Level, zstd: zstdLevel };
}

/**
 * Returns whether the producer is idempotent. If other settings conflict with idempotence, it is switched off.
 *
 * @throws ConfigError if there is a conflict and idempotence was requested explicitly.
 */
function checkIdempotence(settings: ProducerSettings, options: Readonly<Record<string, unknown>>): boolean {
  const { acks, retries, maxInFlightRequests, idempotence, transactionalId } = settings;
  const isPossible = (acks === 'all' || acks === -1) && retries > 0;
  const isIdempotent = idempotence && isPossible;
  if (idempotence && options['idempotence'] === true && !isPossible)
    throw new ConfigError('idempotence', 'true', "requires acks: 'all' and retries");
  if (isIdempotent && maxInFlightRequests > MAX_IN_FLIGHT_IF_IDEMPOTENT)
    throw new ConfigError('maxInFlightRequests', String(maxInFlightRequests), 'must be at most 5 with idempotence');
  if (!isIdempotent && transactionalId !== undefined)
    throw new ConfigError('transactionalId', transactionalId, 'requires idempotence');
  return isIdempotent;
}

function deliveryTimeoutOf(
  { deliveryTimeoutMs, lingerMs }: ProducerSettings,
  requestTimeoutMs: number,
  options: Readonly<Record<string, unknown>>,
): number {
  const min = lingerMs + requestTimeoutMs;
  if (deliveryTimeoutMs >= min) return deliveryTimeoutMs;
  if (options['deliveryTimeoutMs'] === undefined) return min;
  throw new ConfigError(
    'deliveryTimeoutMs',
    String(deliveryTimeoutMs),
    `must be at least lingerMs + requestTimeoutMs, which is ${min}`,
  );
}
