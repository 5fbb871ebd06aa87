import { integer, type SettingsOf } from '@skarab/config/settings';

/**
 * The settings of the REST Proxy's consumer instances. They are not passed to Kafka clients, although some have the
 * prefix `consumer.`.
 */
export const restProxySettings = {
  /** How long a request for records waits, unless the instance has its own limit. */
  requestTimeoutMs: integer('consumer.request.timeout.ms', 1000),
  /** The largest total size of the keys and values in a response. */
  requestMaxBytes: integer('consumer.request.max.bytes', 4 << 20, 0, Number.MAX_SAFE_INTEGER),
  /** A request waits for more records until it has this many bytes. */
  minBytes: integer('fetch.min.bytes', 1, -1),
  /** A consumer instance is closed after this time without requests. */
  idleMs: integer('consumer.instance.timeout.ms', 300_000),
  /** The maximum number of consumer instances on one gateway node. */
  maxInstances: integer('max.consumer.instances', 1000),
};

export type RestProxySettings = SettingsOf<typeof restProxySettings>;
