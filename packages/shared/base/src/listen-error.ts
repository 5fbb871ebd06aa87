import { TransportError } from './errors.ts';

/** Returns the TransportError LISTEN for a server that cannot bind `address`, with what to do about it. */
export function listenError(address: string, cause: NodeJS.ErrnoException): TransportError {
  return new TransportError('LISTEN', `cannot listen on ${address}: ${adviceFor(cause)}`, { cause });
}

function adviceFor({ code, message }: NodeJS.ErrnoException): string {
  if (code === 'EADDRINUSE') return 'another process listens there: stop it or choose another port';
  if (code === 'EADDRNOTAVAIL') return 'this machine does not have that address';
  return message;
}
