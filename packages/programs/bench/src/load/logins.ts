/** Opens connections and authenticates them with SASL, in several concurrent loops. */

import { systemClock, systemRandom } from '@skarab/base';
import { type Address, ClientConnection, tcpDialer } from '@skarab/connections';
import type { LoadMarks, RawLoadResult } from '@skarab/load';
import { plainClient, type SaslClient, scramClient, scramMechanism } from '@skarab/security';
import { type LaneOptions, repeatOnLanes } from './lanes.ts';

interface LoginOptions extends LaneOptions {
  readonly address: Address;
  /** PLAIN or a SCRAM mechanism. */
  readonly mechanism: string;
  readonly user: string;
  readonly password: string;
}

const TIMEOUT_MS = 20_000;

/** In the result, each connection counts as one request, including its ApiVersions request and its authentication. */
export function logins(options: LoginOptions, marks: LoadMarks): Promise<RawLoadResult> {
  const sasl = clientOf(options);
  const logIn = async (): Promise<void> => {
    const connection = await ClientConnection.open(options.address, {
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
  return repeatOnLanes(logIn, options, marks);
}

function clientOf({ mechanism: name, user, password }: LoginOptions): SaslClient {
  const mechanism = scramMechanism(name);
  if (mechanism === undefined) return plainClient(user, password);
  return scramClient({ mechanism, user, password, isToken: false, random: systemRandom });
}
