/**
 * Makes an open socket read into the caller's buffer. Node offers this only for sockets that the program creates
 * itself.
 *
 * TLS sockets otherwise allocate memory for each 16 KiB record, and the full garbage collections that free this memory
 * take a quarter of the CPU time.
 */
import type { Buffer } from 'node:buffer';
import { Socket } from 'node:net';

/** Undocumented fields of Node's sockets: the handle, and the symbol-keyed fields that store the `onread` option. */
interface SocketInternals {
  readonly _handle: { useUserBuffer?(buffer: Buffer): void } | null;
  [field: symbol]: unknown;
}

/**
 * Redirects a socket's reads into `buffer`. `onRead` is called with the number of bytes read, and can stop the reading
 * by returning false.
 *
 * The redirection is impossible if this Node version works differently, or if bytes have already arrived. `readInto`
 * then changes nothing and returns false.
 */
export function readInto(buffer: Buffer, socket: Socket, onRead: (length: number) => boolean): boolean {
  const internals = socket as unknown as SocketInternals;
  const donor = new Socket({ onread: { buffer, callback: onRead } }) as unknown as SocketInternals;
  const fields = Object.getOwnPropertySymbols(donor).filter(({ description }) => description?.startsWith('kBuffer'));
  const isKnown = fields.length === 3 && fields.every((field) => field in internals);
  if (!isKnown || internals._handle?.useUserBuffer === undefined || socket.readableLength > 0) return false;
  for (const field of fields) internals[field] = donor[field];
  internals._handle.useUserBuffer(buffer);
  socket.read(0);
  return true;
}
