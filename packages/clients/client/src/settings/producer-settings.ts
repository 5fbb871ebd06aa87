/**
 * The settings of producers.
 */
import { choice, flag, integer, type OptionsOf, type SettingsOf, text } from '@skarab/config/settings';

/** The settings that apply to producers. */
export const producerSettings = {
  /**
   * When a record counts as written: once all in-sync replicas have it (`all`), once the leader has it (1), or
   * immediately (0). Anything but `all` can lose records.
   */
  acks: choice('acks', 'all', ['all', -1, 1, 0]),
  /**
   * Whether brokers detect retried batches, so that no record is written twice and the order is kept. Requires
   * `acks: 'all'`.
   */
  idempotence: flag('enable.idempotence', true),
  /**
   * A batch of this size does not wait for more records. By default, a batch of an idempotent producer keeps taking
   * records, up to 256 KiB, until it can be sent. If you set this option, it is also the maximum batch size, and a
   * record that is larger gets a batch of its own.
   */
  batchSize: integer('batch.size', 16_384),
  /**
   * How long an incomplete batch waits for more records. By default, it waits only while an earlier request to the same
   * broker has no response. If you set this, every incomplete batch waits.
   */
  lingerMs: integer('linger.ms', 5),
  /** The codec of the batches. */
  compression: choice('compression.type', 'none', ['none', 'gzip', 'snappy', 'lz4', 'zstd']),
  /** The level of gzip: 1 (fastest) to 9 (smallest), or -1 for its default. */
  gzipLevel: integer('compression.gzip.level', -1, -1, 9),
  /** The level of lz4: 1 to 17. */
  lz4Level: integer('compression.lz4.level', 9, 1, 17),
  /** The level of zstd: -131072 to 22. */
  zstdLevel: integer('compression.zstd.level', 3, -131_072, 22),
  /**
   * The maximum memory for records that brokers have not yet acknowledged. When it is full, `write` returns false and
   * `send` waits.
   */
  bufferMemory: integer('buffer.memory', 33_554_432, 0, Number.MAX_SAFE_INTEGER),
  /** How long `send` may wait for free memory, and how long a record may wait for its topic's metadata. */
  maxBlockMs: integer('max.block.ms', 60_000),
  /**
   * How long the producer keeps requesting a topic's metadata after its last record for the topic. These requests can
   * cause a deleted topic to be auto-created again.
   */
  metadataMaxIdleMs: integer('metadata.max.idle.ms', 300_000, 5000),
  /** The maximum time from the call of `send` until the broker acknowledges the record, including all retries. */
  deliveryTimeoutMs: integer('delivery.timeout.ms', 120_000),
  /** The maximum number of retries of a batch. Prefer `deliveryTimeoutMs` to limit retries. */
  retries: integer('retries', 0x7fffffff),
  /** The maximum size of a request, and of a record before compression. */
  maxRequestSize: integer('max.request.size', 1_048_576),
  /** The maximum number of requests in flight to one broker. At most 5 with idempotence. */
  maxInFlightRequests: integer('max.in.flight.requests.per.connection', 5, 1),
  /** Whether records without a key go more often to the partitions of brokers that respond faster. */
  adaptivePartitioning: flag('partitioner.adaptive.partitioning.enable', true),
  /** Whether the partitioner ignores keys, so that records with a key are distributed like records without a key. */
  ignoreKeys: flag('partitioner.ignore.keys', false),
  /**
   * Whether records without a key go only to partitions whose leader is in `clientRack`, as long as there is one. This
   * saves traffic between zones, but the load is even only if the producers are spread evenly over the racks.
   */
  rackAwarePartitioning: flag('partitioner.rack.aware', false),
  /** The rack of this producer, for `rackAwarePartitioning`. */
  clientRack: text('client.rack', ''),
  /** Makes the producer transactional. A second producer with the same ID fences the first. */
  transactionalId: text('transactional.id', undefined),
  /** How long a transaction may stay open before the coordinator aborts it. */
  transactionTimeoutMs: integer('transaction.timeout.ms', 60_000),
};

export type ProducerSettings = SettingsOf<typeof producerSettings>;
export type ProducerOptions = OptionsOf<typeof producerSettings>;
