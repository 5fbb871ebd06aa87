/**
 * A client connection over a Node socket, with or without TLS.
 *
 * All connections of a process receive into one shared buffer, from which each connection's owner copies what it keeps.
 * Most of a large frame is received directly into the frame's own buffer (`SocketEvents.space`).
 */
import { Buffer } from 'node:buffer';
import type { OnReadOpts, Socket } from 'node:net';
import type { SocketChannel, SocketEvents } from '../ports.ts';

const RECEIVE_BUFFER_BYTES = 128 * 1024;

let sharedReceiveBuffer: Buffer | undefined;

/** Returns the `onread` option with which a socket must be created. */
export function onreadOption(events: SocketEvents): OnReadOpts {
  sharedReceiveBuffer ??= Buffer.allocUnsafeSlow(RECEIVE_BUFFER_BYTES);
  const shared = sharedReceiveBuffer;
  return {
    buffer: () => events.space?.() ?? shared,
    callback: (length: number, chunk: Uint8Array) => {
      if (chunk === shared) events.onBytes(shared, length);
      else events.onFilled?.(length);
      return true;
    },
  };
}

/**
 * Wraps a Node socket as a channel. `openEvent` is the socket event that signals that requests can be sent, such as
 * `secureConnect`.
 */
export function wrapSocket(
  socket: Socket,
  openEvent: 'connect' | 'secureConnect',
  events: Pick<SocketEvents, 'onOpen' | 'onClosed'>,
): SocketChannel {
  let failure = 'the other side closed the connection';
  let isRefused = false;
  let isUntrusted = false;
  let cause: Error | undefined;
  let isOpen = false;
  socket.setNoDelay(true);
  socket.setKeepAlive(true);
  socket.on(openEvent, () => {
    isOpen = true;
    events.onOpen((socket as { _handle?: { fd?: number } })._handle?.fd);
  });

  socket.on('error', (error) => {
    // A reset before the connection is open comes from the TLS handshake, because a failed TCP connect has another
    // error code.
    const isHandshake = openEvent === 'secureConnect' && !isOpen && isReset(error);
    failure = isHandshake ? 'closed during the TLS handshake: the listener may not use TLS' : describeError(error);
    cause = error;
    isRefused = isConnectionRefused(error);
    // With TLS 1.3, a server refuses a certificate after the handshake, but before its first response.
    isUntrusted = openEvent === 'secureConnect' && isTlsFailure(error) && socket.bytesRead === 0;
    // Destroy the socket explicitly, because Node leaves it open after a TLS record fails to decrypt.
    socket.destroy();
  });
  socket.on('end', () => socket.destroy());
  socket.on('close', () => events.onClosed(failure, isRefused, isUntrusted, cause));

  return {
    write(chunks, onWritten) {
      socket.cork();
      for (const chunk of chunks) if (chunk.byteLength > 0) socket.write(chunk);
      if (onWritten !== undefined) socket.write('', () => onWritten());
      socket.uncork();
    },
    close() {
      failure = 'closed by this side';
      socket.destroy();
    },
  };
}

/** Reduces a message of OpenSSL, which also has a thread ID and a source location, to its reason. */
function describeError({ message }: Error): string {
  const [, reason] = /:SSL routines:[^:]*:([^:]+):/.exec(message) ?? [];
  return reason === undefined ? message : `TLS error: ${reason}`;
}

function isReset({ code }: NodeJS.ErrnoException): boolean {
  return code === 'ECONNRESET' || code === 'EPIPE';
}

/**
 * Returns true for TLS errors, whose codes are ERR_SSL_… or names such as CERT_HAS_EXPIRED. System errors have codes
 * like ECONNRESET.
 */
function isTlsFailure({ code }: NodeJS.ErrnoException): boolean {
  return code !== undefined && (code.startsWith('ERR_') || !code.startsWith('E'));
}

/** The error codes which mean that this machine cannot use an address family at all, such as IPv6. */
const UNREACHABLE_FAMILY = new Set(['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'ENETUNREACH']);

/** Returns true if every reachable address of a name has refused the connection. */
function isConnectionRefused(error: NodeJS.ErrnoException): boolean {
  const errors = error instanceof AggregateError ? (error.errors as NodeJS.ErrnoException[]) : [error];
  const codes = errors.map(({ code = '' }) => code).filter((code) => !UNREACHABLE_FAMILY.has(code));
  return codes.length > 0 && codes.every((code) => code === 'ECONNREFUSED');
}
