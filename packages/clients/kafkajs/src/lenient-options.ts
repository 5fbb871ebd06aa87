/** Normalizes options as leniently as kafkajs does, before they reach the strict validation of the client. */
const MAX_INT = 0x7fffffff;

/** Maps each integer option to its minimum value. */
const INTEGERS: Readonly<Record<string, number>> = {
  acks: -1,
  autoCommitInterval: 0,
  autoCommitThreshold: 0,
  compression: 0,
  connectionTimeout: 1,
  heartbeatInterval: 1,
  initialRetryTime: 0,
  maxBytes: 0,
  maxBytesPerPartition: 0,
  maxInFlightRequests: 1,
  maxRetryTime: 0,
  maxWaitTimeInMs: 0,
  metadataMaxAge: 0,
  minBytes: 0,
  numPartitions: -1,
  partitionsConsumedConcurrently: 1,
  rebalanceTimeout: 0,
  replicationFactor: -1,
  requestTimeout: 1,
  retries: 0,
  sessionTimeout: 1,
  timeout: 0,
  transactionTimeout: 1,
};

/** The options for which kafkajs reads 0 as "no limit" or as the default. */
const UNSET_IF_ZERO = new Set(['connectionTimeout', 'maxInFlightRequests', 'requestTimeout']);

/**
 * Normalizes the options. It drops null values, and values of numeric options that cannot be converted to a number. The
 * remaining numeric values, which may be strings, are rounded and clamped to their valid range.
 */
export function lenient<Options extends object>(options: Options | null | undefined): Options {
  const result: Record<string, unknown> = {};
  for (const [name, given] of Object.entries(options ?? {})) {
    const value =
      name === 'retry' ? lenient(given as object) : Object.hasOwn(INTEGERS, name) ? integerOf(name, given) : given;
    if (given != null && value !== undefined) result[name] = value;
  }
  return result as Options;
}

function integerOf(name: string, given: unknown): number | undefined {
  // kafkajs encodes any value that is not a number as 0. For `acks: 'all'`, that would lose messages, so use the
  // option's default instead.
  const value = given === '' ? Number.NaN : Math.round(Number(given));
  if (Number.isNaN(value) || (value === 0 && UNSET_IF_ZERO.has(name))) return undefined;
  return Math.min(Math.max(value, INTEGERS[name]!), MAX_INT);
}
