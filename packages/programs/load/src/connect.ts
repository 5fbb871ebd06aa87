/**
 * Connects to a broker for requests outside the measured load. Load generators have their own connections (stream.ts).
 */
import { systemClock } from '@skarab/base';
import { type Address, ClientConnection, tcpDialer } from '@skarab/connections';
import type { ClientSecurity } from '@skarab/connections/client-security';

const SETUP_TIMEOUT_MS = 10_000;
const REQUEST_TIMEOUT_MS = 60_000;

export type Security = Pick<ClientSecurity, 'dialer' | 'sasl'>;

export const PLAINTEXT: Security = { dialer: tcpDialer, sasl: undefined };

/**
 * Opens a connection.
 *
 * @throws TransportError, immediately if the broker refuses connections.
 */
export function connect(address: Address, { dialer, sasl }: Security = PLAINTEXT): Promise<ClientConnection> {
  return ClientConnection.open(address, {
    dialer,
    ...(sasl !== undefined && { sasl }),
    clientId: 'skarab-bench',
    maxInFlight: 1000,
    maxResponseBytes: 256 << 20,
    setupTimeoutMs: SETUP_TIMEOUT_MS,
    requestTimeoutMs: REQUEST_TIMEOUT_MS,
    clock: systemClock,
  });
}
