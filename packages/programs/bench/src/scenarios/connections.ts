/** Scenarios in which each request is a new connection. */
import type { Options } from '../process/line-process.ts';
import { measure } from './measure.ts';
import type { LoadScenario } from './scenario.ts';

/** How many connections are opened at a time. */
export const CONNECTIONS = 16;

export function connectionScenario(
  load: 'handshakes' | 'logins',
  options: Options,
  description: Required<Pick<LoadScenario, 'name' | 'about' | 'server'>>,
): LoadScenario {
  return {
    ...description,
    kind: 'load',
    metrics: ['requestsPerSecond', 'brokerUsPerRequest', 'p50Ms', 'p99Ms', 'brokerCores', 'clientCores'],
    set: 'full',
    needsStorage: true,
    partitions: 1,
    run: ({ server, loads, seconds }) =>
      measure(loads.raw, load, { ...server.access, ...options, connections: CONNECTIONS, seconds }, server.pids),
  };
}
