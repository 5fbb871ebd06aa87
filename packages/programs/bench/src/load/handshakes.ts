/**
 * Opens TLS connections in several concurrent loops, and closes each once its handshake is complete. No session is
 * resumed.
 */

import { once } from 'node:events';
import { connect, createSecureContext, type SecureContext } from 'node:tls';
import type { Address } from '@skarab/connections';
import type { LoadMarks, RawLoadResult } from '@skarab/load';
import { type LaneOptions, repeatOnLanes } from './lanes.ts';

interface HandshakeOptions extends LaneOptions {
  readonly address: Address;
  /** The certificate of the broker's CA, in PEM. */
  readonly caCert: string;
}

/** In the result, each handshake counts as one request. */
export function handshakes(options: HandshakeOptions, marks: LoadMarks): Promise<RawLoadResult> {
  const context = createSecureContext({ ca: options.caCert });
  return repeatOnLanes(() => shakeHands(options.address, context), options, marks);
}

async function shakeHands(address: Address, secureContext: SecureContext): Promise<void> {
  const socket = connect({ ...address, secureContext });
  await once(socket, 'secureConnect');
  socket.destroy();
}
