/** The settings of the consumer instances of the REST Proxy, version 2. */
export interface RestProxySettings {
  /** How long a request for records waits, unless the instance has its own limit (`consumer.request.timeout.ms`). Default: 1000. */
  readonly requestTimeoutMs: number;
  /** The largest total size of the keys and values in a response (`consumer.request.max.bytes`). Default: 4 MiB. */
  readonly requestMaxBytes: number;
  /** A request waits for more records until it has this many bytes (`fetch.min.bytes`). Default: 1. */
  readonly minBytes: number;
  /** A consumer instance is closed after this time without requests (`consumer.instance.timeout.ms`). Default: 300,000. */
  readonly idleMs: number;
  /** The most consumer instances on one node of the gateway. Default: 1000. */
  readonly maxInstances: number;
}

export const restProxyDefaults: RestProxySettings = {
  requestTimeoutMs: 1000,
  requestMaxBytes: 4 << 20,
  minBytes: 1,
  idleMs: 300_000,
  maxInstances: 1000,
};
