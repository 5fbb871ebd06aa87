/**
 * Messages as applications pass them to a producer.
 */
import type { HeaderValue } from '@skarab/client';

/** The headers of a message, keyed by name. If a value is an array, one header is written for each element. */
export interface IHeaders {
  [name: string]: Buffer | string | (Buffer | string)[] | undefined;
}

/** A message to send. A null `value` deletes the key from a compacted topic. */
export interface Message {
  key?: Buffer | string | null;
  value: Buffer | string | null;
  partition?: number;
  headers?: IHeaders;
  /** The message's timestamp in milliseconds since the epoch, as a string. Default: now. */
  timestamp?: string;
}

/** Returns a copy that is not affected by later changes to the message. The bytes of its buffers are still shared. */
export function copyOf(message: Message): Message {
  const { key, value, partition, timestamp, headers } = message;
  // Read the known fields explicitly, because they may be getters of a class. Keep other fields too, because
  // partitioners may read them.
  return { ...message, key, value, partition, timestamp, headers: headers && { ...headers } } as Message;
}

/** Returns the headers as pairs, one for each value of a list. */
export function headerPairs(headers: IHeaders | undefined): [string, HeaderValue][] {
  return Object.entries(headers ?? {}).flatMap(([name, value]) =>
    [value].flat().map((one): [string, HeaderValue] => [name, one ?? null]),
  );
}
