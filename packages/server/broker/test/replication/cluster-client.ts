/** Creates clients of a simulated cluster, on its network and clock. */
import { ClusterClient } from '@skarab/connections';
import type { Simulation } from './simulation.ts';

const BACKOFF = { initialMs: 20, maxMs: 200 };
const SETUP_TIMEOUT_MS = 1000;
const REQUEST_TIMEOUT_MS = 2000;

/** The caller closes it. */
export function clientOf({ cluster, clock, random }: Simulation): ClusterClient {
  return new ClusterClient({
    bootstrap: cluster.brokers.map(({ port }) => ({ host: '127.0.0.1', port })),
    clientId: 'test',
    dialer: cluster.network.createDialer(0),
    setupTimeout: { initialMs: SETUP_TIMEOUT_MS, maxMs: SETUP_TIMEOUT_MS },
    reconnect: BACKOFF,
    retry: BACKOFF,
    requestTimeoutMs: REQUEST_TIMEOUT_MS,
    clock,
    random,
  });
}
