import { TransportError } from './errors.ts';

/**
 * Creates a TransportError with the code LISTEN for a server that cannot bind `address`. The message suggests a remedy.
 */
export function listenError(address: string, cause: NodeJS.ErrnoException): TransportError {
  return new TransportError('LISTEN', `cannot listen on ${address}: ${adviceFor(cause)}`, { cause });
}

function adviceFor({ code, message }: NodeJS.ErrnoException): string {
  if (code === 'EADDRINUSE') return 'another process listens there: stop it or choose another port';
  if (code === 'EADDRNOTAVAIL') return 'this machine does not have that address';
  return message;
}
