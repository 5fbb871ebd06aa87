/**
 * Messages as applications pass them to a producer.
 */
import type { HeaderValue } from '@skarab/client';

export interface IHeaders {
  [name: string]: Buffer | string | (Buffer | string)[] | undefined;
}

export interface Message {
  key?: Buffer | string | null;
  value: Buffer | string | null;
  partition?: number;
  headers?: IHeaders;
  /** Milliseconds since the epoch. */
  timestamp?: string;
}

/** Returns a copy that later changes of the message do not reach, except for those of the bytes in its buffers. */
export function copyOf(message: Message): Message {
  const { key, value, partition, timestamp, headers } = message;
  // The fields may be getters of a class, and partitioners may read others.
  return { ...message, key, value, partition, timestamp, headers: headers && { ...headers } } as Message;
}

/** Returns the headers as pairs, one for each value of a list. */
export function headerPairs(headers: IHeaders | undefined): [string, HeaderValue][] {
  return Object.entries(headers ?? {}).flatMap(([name, value]) =>
    [value].flat().map((one): [string, HeaderValue] => [name, one ?? null]),
  );
}
