/**
 * Opens TLS connections one after the other on each of several lanes, and closes each once its handshake is complete. No session is resumed.
 */
import { once } from 'node:events';
import { connect, createSecureContext, type SecureContext } from 'node:tls';
import type { Address } from '@skarab/connections';
import { now } from '../process/time.ts';
import { Samples } from '../stats/samples.ts';
import type { LoadMarks, RawLoadResult } from './raw-load.ts';

interface HandshakeOptions {
  readonly address: Address;
  /** The PEM text of the broker's authority. */
  readonly authority: string;
  readonly connections: number;
  readonly seconds: number;
}

/** Each request of the result is a handshake. */
export async function handshakes(
  { address, authority, connections, seconds }: HandshakeOptions,
  marks: LoadMarks,
): Promise<RawLoadResult> {
  const context = createSecureContext({ ca: authority });
  const latencies = new Samples();
  let requests = 0;
  await shakeHands(address, context);
  marks.onBegin();
  const start = now();
  const lane = async (): Promise<void> => {
    while (now() < start + seconds * 1000) {
      const startedAt = now();
      await shakeHands(address, context);
      latencies.add(now() - startedAt);
      requests++;
    }
  };
  await Promise.all(Array.from({ length: connections }, lane));
  marks.onEnd();
  return { requests, bytes: 0, seconds: (now() - start) / 1000, latencies };
}

async function shakeHands(address: Address, secureContext: SecureContext): Promise<void> {
  const socket = connect({ ...address, secureContext });
  await once(socket, 'secureConnect');
  socket.destroy();
}
