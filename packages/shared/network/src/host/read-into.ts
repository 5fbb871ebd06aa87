/**
 * Makes an open socket read into a buffer of the caller, which Node offers only for sockets that the program creates itself.
 *
 * TLS sockets otherwise allocate memory for each record of 16 KiB, and V8 collects all garbage again and again to free it: a quarter of the processor's time.
 */
import type { Buffer } from 'node:buffer';
import { Socket } from 'node:net';

/** Undocumented fields of Node's sockets: the handle, and the symbols in which a socket keeps its option `onread`. */
interface SocketInternals {
  readonly _handle: { useUserBuffer?(buffer: Buffer): void } | null;
  [field: symbol]: unknown;
}

/**
 * `onRead` is called with the length of what has arrived in `buffer`, and stops reading by returning false. Returns false, and changes nothing, if this version of
 * Node works differently or something has already arrived.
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
