/**
 * Connects to a broker for requests outside the measured load. Load generators have their own connections (load/pipeline.ts).
 */
import { systemClock } from '@skarab/base';
import { type Address, ClientConnection, tcpDialer } from '@skarab/connections';

const SETUP_TIMEOUT_MS = 10_000;
const REQUEST_TIMEOUT_MS = 60_000;

/** Opens a connection. Errors: TransportError, immediately if the broker refuses connections. */
export function connect(address: Address): Promise<ClientConnection> {
  return ClientConnection.open(address, {
    dialer: tcpDialer,
    clientId: 'skarab-bench',
    maxInFlight: 1000,
    maxResponseBytes: 256 << 20,
    setupTimeoutMs: SETUP_TIMEOUT_MS,
    requestTimeoutMs: REQUEST_TIMEOUT_MS,
    clock: systemClock,
  });
}
