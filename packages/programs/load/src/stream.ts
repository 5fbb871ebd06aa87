/**
 * Gives raw access to the bytes of a broker connection, once it is ready for requests. It bypasses the client, because
 * a load generator must cost less than the broker that it measures.
 */
import { Buffer } from 'node:buffer';
import { once } from 'node:events';
import { createConnection } from 'node:net';
import type { Address, Dialer, SocketChannel } from '@skarab/connections';
import { connect, PLAINTEXT, type Security } from './connect.ts';

const RECEIVE_BUFFER_BYTES = 256 * 1024;

/** The socket methods that a load calls. Every `write` is between `cork` and `uncork`. */
export interface Stream {
  cork(): void;
  write(piece: Uint8Array): void;
  uncork(): void;
  destroy(): void;
}

export interface StreamEvents {
  /** Called when bytes have arrived in `chunk[0, length)`. The chunk is only valid during the call. */
  onBytes(chunk: Uint8Array, length: number): void;
  onClosed(error: Error): void;
}

/** @throws Error if the broker cannot be reached, or if authentication fails. */
export function openStream(address: Address, security: Security, events: StreamEvents): Promise<Stream> {
  const isPlain = security.dialer === PLAINTEXT.dialer && security.sasl === undefined;
  return isPlain ? openSocket(address, events) : takeOverConnection(address, security, events);
}

async function openSocket({ host, port }: Address, events: StreamEvents): Promise<Stream> {
  const callback = (length: number, chunk: Uint8Array): boolean => {
    events.onBytes(chunk, length);
    return true;
  };
  const onread = { buffer: Buffer.allocUnsafeSlow(RECEIVE_BUFFER_BYTES), callback };
  const socket = createConnection({ host, port, noDelay: true, onread });
  socket.on('error', events.onClosed);
  socket.on('close', () => events.onClosed(new Error('the broker closed the connection')));
  await once(socket, 'connect');
  return socket;
}

/** Lets a client connection do the TLS handshake and the authentication, and then takes over its socket. */
async function takeOverConnection(address: Address, security: Security, events: StreamEvents): Promise<Stream> {
  let socket!: SocketChannel;
  let isDiverted = false;
  const dialer: Dialer = {
    dial(to, client) {
      socket = security.dialer.dial(to, {
        onOpen: (descriptor) => client.onOpen(descriptor),
        onBytes: (chunk, length) => (isDiverted ? events : client).onBytes(chunk, length),
        onClosed(reason, isRefused, isUntrusted) {
          client.onClosed(reason, isRefused, isUntrusted);
          events.onClosed(new Error(reason));
        },
      });
      return socket;
    },
  };
  const connection = await connect(address, { dialer, sasl: security.sasl });
  isDiverted = true;

  const pieces: Uint8Array[] = [];
  return {
    cork: () => {},
    write: (piece) => void pieces.push(piece),
    uncork() {
      if (pieces.length > 0) socket.write(pieces.splice(0));
    },
    destroy: () => connection.close(),
  };
}
