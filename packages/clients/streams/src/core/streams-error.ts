import { KafkaError } from '@skarab/base';

/**
 * An error of a stream processing application. Match on `code`: TOPOLOGY if the topology cannot be built, and
 * DESERIALIZATION, PROCESSING or PRODUCTION if a record has failed. `cause` is the error that your function or serde
 * threw.
 */
export class StreamsError extends KafkaError {
  /** Always `StreamsError`. */
  override readonly name = 'StreamsError';
}

/** Throws a `StreamsError` with the code TOPOLOGY. The message should tell the user what to change. */
export function throwTopologyError(sentence: string): never {
  throw new StreamsError('TOPOLOGY', sentence);
}
