/**
 * The entry point of a network thread. The thread runs the TLS handshakes of its connections, decrypts incoming bytes,
 * and encrypts outgoing bytes. It also reads the files that responses refer to.
 */
import { systemClock } from '@skarab/base';
import { mailboxOfThread } from '@skarab/threads';
import { openFramePool } from '../host/open-frame-pool.ts';
import { TlsAcceptor } from '../host/tls-acceptor.ts';
import type { TlsConfiguration } from '../host/tls-transport.ts';
import { DialedTransport } from './dialed-transport.ts';
import { type Dial, type FromThread, failureOf, type ToThread } from './messages.ts';
import { Relay, type RelaySettings } from './relay.ts';

/** The maximum idle memory in the pool that provides buffers for reading files. */
const IDLE_POOL_BYTES = 1024 * 1024;

const acceptors = new Map<string, TlsAcceptor>();
const relays = new Map<number, Relay>();

const mailbox = mailboxOfThread<FromThread, ToThread>((message, bytes) => {
  if (message.kind === 'configure')
    acceptors.set(message.listener, acceptorOf(message.listener, message.configuration));
  else if (message.kind === 'open') {
    const { id, listener, address, socket } = message;
    // Use the address that the main thread has sent. The kernel no longer knows it if the client has reset the
    // connection meanwhile.
    Object.defineProperty(socket, 'remoteAddress', { value: address });
    relays.set(id, new Relay(id, acceptors.get(listener)!.transport(socket), settings));
  } else if (message.kind === 'dial') dial(message.id, message);
  else relays.get(message.id)?.onMessage(message, bytes);
});

const settings: RelaySettings = {
  mailbox,
  pool: openFramePool(IDLE_POOL_BYTES),
  credit: { borrowedBytes: 0 },
  onClosed: (id) => relays.delete(id),
};

function dial(id: number, target: Dial): void {
  let transport: DialedTransport;
  try {
    transport = new DialedTransport(target, () => mailbox.post({ kind: 'opened', id }));
  } catch (error) {
    // Another node has advertised the address, so an invalid one must not end this thread.
    mailbox.post({ kind: 'closed', id, failure: failureOf(error as Error) });
    mailbox.post({ kind: 'released', id });
    return;
  }
  relays.set(id, new Relay(id, transport, settings));
}

function acceptorOf(listener: string, configuration: TlsConfiguration): TlsAcceptor {
  return new TlsAcceptor({
    ...configuration,
    onHandshake: (address, error) =>
      mailbox.post({ kind: 'handshake', listener, address, ...(error && { failure: failureOf(error) }) }),
    clock: systemClock,
  });
}
