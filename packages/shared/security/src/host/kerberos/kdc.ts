/** Sends requests to the KDCs of a realm over TCP. Source: RFC 4120, section 7.2.2. */
import { Buffer } from 'node:buffer';
import { connect } from 'node:net';
import { messageOf, StateError } from '@skarab/base';

export interface KdcAddress {
  readonly host: string;
  readonly port: number;
}

const TIMEOUT_MS = 5_000;

/**
 * Tries the KDCs in order, and returns the first response.
 *
 * @throws StateError if none responds.
 */
export async function sendToKdc(kdcs: readonly KdcAddress[], request: Uint8Array): Promise<Uint8Array> {
  let failure = 'no KDC is configured for the realm';
  for (const { host, port } of kdcs) {
    try {
      return await exchange({ host, port }, request);
    } catch (error) {
      failure = `cannot reach the KDC ${host}:${port}: ${messageOf(error)}`;
    }
  }
  throw new StateError(failure);
}

function exchange(address: KdcAddress, request: Uint8Array): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const socket = connect(address);
    let received = Buffer.alloc(0);
    socket.setTimeout(TIMEOUT_MS, () => socket.destroy(new Error(`no response after ${TIMEOUT_MS} ms`)));
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      if (received.length < 4 || received.length < 4 + received.readUInt32BE()) return;
      resolve(received.subarray(4, 4 + received.readUInt32BE()));
      socket.destroy();
    });
    socket.on('error', reject);
    socket.on('close', () => reject(new Error('the connection was closed')));
    const length = Buffer.alloc(4);
    length.writeUInt32BE(request.length);
    socket.write(Buffer.concat([length, request]));
  });
}
