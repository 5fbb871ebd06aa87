/**
 * The producer ID and epoch that brokers use to detect repeated and missing batches.
 */
export interface ProducerIdentity {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** The identity of a producer that is not idempotent. */
export const NO_IDENTITY: ProducerIdentity = { producerId: -1, producerEpoch: -1 };

export const MAX_PRODUCER_EPOCH = 0x7fff;
