/**
 * Waits until a server is ready: it accepts connections, responds to ApiVersions, and its metadata has all brokers.
 * Polls in a tight loop, because the time is measured.
 */
import type { Address, ClientConnection } from '@skarab/connections';
import { connect, retry } from '@skarab/load';
import { metadataApi, newMetadataRequest } from '@skarab/protocol';

const POLL_MS = 1;

export interface Readiness {
  /** Number of brokers that the server's metadata must have. Default: 1. */
  readonly brokers?: number;
  readonly timeoutMs: number;
  /** Called before each attempt. Throws if the server can't become ready. */
  readonly checkAlive?: () => void;
}

/**
 * Connects as soon as the server is ready.
 *
 * @throws Error if `checkAlive` throws a FatalError.
 * @throws Error if the server is not ready within `timeoutMs`.
 */
export async function connectWhenReady(
  address: Address,
  { brokers: expected = 1, timeoutMs, checkAlive = () => {} }: Readiness,
): Promise<ClientConnection> {
  return retry(`a broker at ${address.host}:${address.port}`, timeoutMs, POLL_MS, async () => {
    checkAlive();
    const client = await connect(address);
    try {
      const { brokers } = await client.send(metadataApi, newMetadataRequest({ topics: [] }));
      if (brokers.length >= expected) return client;
      client.close();
      return undefined;
    } catch (error) {
      client.close();
      throw error;
    }
  });
}
