import type { Buffer } from 'node:buffer';

/**
 * Offset of the client ID in the first request of a connection: after its size, API key, API version and correlation
 * ID.
 */
const CLIENT_ID_OFFSET = 12;
/** Client IDs with which brokers connect to each other. */
const BROKER = /^(broker-\d+-fetcher|transaction-markers|transaction-verification|share-state|end-offsets)-\d+$/;

/** Returns the client ID in the first bytes of a connection, or undefined if more bytes are needed. */
export function clientIdOf(firstBytes: Buffer): string | undefined {
  if (firstBytes.length < CLIENT_ID_OFFSET + 2) return undefined;
  const start = CLIENT_ID_OFFSET + 2;
  // A length of -1 stands for a null client ID.
  const end = start + Math.max(0, firstBytes.readInt16BE(CLIENT_ID_OFFSET));
  return firstBytes.length < end ? undefined : firstBytes.toString('utf8', start, end);
}

export function isBroker(clientId: string): boolean {
  return BROKER.test(clientId);
}
