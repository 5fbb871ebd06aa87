/**
 * Logs in with SASL over one connection after the other on each of several lanes.
 */

import { systemClock, systemRandom } from '@skarab/base';
import { type Address, ClientConnection, tcpDialer } from '@skarab/connections';
import { plainClient, type SaslClient, scramClient, scramMechanism } from '@skarab/security';
import { now } from '../process/time.ts';
import { Samples } from '../stats/samples.ts';
import type { LoadMarks, RawLoadResult } from './raw-load.ts';

interface LoginOptions {
  readonly address: Address;
  /** PLAIN or a SCRAM mechanism. */
  readonly mechanism: string;
  readonly user: string;
  readonly password: string;
  readonly connections: number;
  readonly seconds: number;
}

const TIMEOUT_MS = 20_000;

/** Each request of the result is a connection with ApiVersions and a login. */
export async function logins(options: LoginOptions, marks: LoadMarks): Promise<RawLoadResult> {
  const { address, connections, seconds } = options;
  const sasl = clientOf(options);
  const logIn = async (): Promise<void> => {
    const connection = await ClientConnection.open(address, {
      dialer: tcpDialer,
      clientId: 'bench',
      maxInFlight: 1,
      maxResponseBytes: 1 << 20,
      setupTimeoutMs: TIMEOUT_MS,
      requestTimeoutMs: TIMEOUT_MS,
      clock: systemClock,
      sasl,
    });
    connection.close();
  };
  const latencies = new Samples();
  let requests = 0;
  await logIn();
  marks.onBegin();
  const start = now();
  const lane = async (): Promise<void> => {
    while (now() < start + seconds * 1000) {
      const startedAt = now();
      await logIn();
      latencies.add(now() - startedAt);
      requests++;
    }
  };
  await Promise.all(Array.from({ length: connections }, lane));
  marks.onEnd();
  return { requests, bytes: 0, seconds: (now() - start) / 1000, latencies };
}

function clientOf({ mechanism: name, user, password }: LoginOptions): SaslClient {
  const mechanism = scramMechanism(name);
  if (mechanism === undefined) return plainClient(user, password);
  return scramClient({ mechanism, user, password, isToken: false, random: systemRandom });
}
