/**
 * Plain TCP as a transport. Large frames are received directly into their own buffers.
 */
import { Socket } from 'node:net';
import type { ByteSource } from '@skarab/base';
import type { SendFileResult, Transport, TransportEvents } from '../transport.ts';
import { sendFileRegion } from './sendfile.ts';
import { MAX_BURST_BYTES, SocketTransport, sharedReceiveBuffer } from './socket-transport.ts';

/** Undocumented fields of Node's sockets: the handle, and the server that counts the socket. */
interface SocketInternals {
  _handle: unknown;
  server: unknown;
  _server: unknown;
}

export function tcpTransport(accepted: Socket): Transport {
  return new TcpTransport(accepted);
}

class TcpTransport extends SocketTransport {
  start(events: TransportEvents): void {
    const socket = takeOver(this.socket, events, (isEmpty, length) => this.mayContinue(isEmpty, length));
    this.socket = socket;
    let failure: Error | undefined;
    socket.on('drain', () => events.onDrained());
    socket.on('error', (error) => {
      failure = error;
    });
    socket.on('end', () => events.onEnded());
    socket.on('close', () => events.onClosed(failure));
    socket.read(0);
  }

  sendFile(source: ByteSource, offset: number): SendFileResult {
    return sendFileRegion(this.socket, source, offset);
  }
}

/**
 * Moves the handle of an accepted socket to a new socket, which reads directly into the buffer that `events.space`
 * returns.
 *
 * `mayContinue` is called after each read, and stops reading by returning false. Node supports the option `onread` only
 * for sockets that the program creates. The accepted socket must not have read anything yet.
 */
function takeOver(
  accepted: Socket,
  events: TransportEvents,
  mayContinue: (isEmpty: boolean, length: number) => boolean,
): Socket {
  const inner = accepted as unknown as SocketInternals;
  const handle = inner._handle;
  inner._handle = null;

  const options = {
    handle,
    allowHalfOpen: true,
    onread: {
      buffer: () => events.space()?.subarray(0, MAX_BURST_BYTES) ?? sharedReceiveBuffer,
      callback: (length: number, chunk: Uint8Array) => {
        if (chunk === sharedReceiveBuffer) events.onBytes(sharedReceiveBuffer, length);
        else events.onFilled(length);
        // A read that does not fill the buffer has emptied the socket.
        return mayContinue(length < chunk.byteLength, length);
      },
    },
  };

  const socket = new Socket(options as ConstructorParameters<typeof Socket>[0]);
  const outer = socket as unknown as SocketInternals;
  outer.server = inner.server;
  outer._server = inner._server;
  return socket;
}
