/**
 * The transport of a TLS connection that a network thread opens to another node. It is opened by the same code as on
 * the event loop, so it verifies the same things and fails with the same messages.
 */
import { dialTls } from '@skarab/connections/tls-dialer';
import { setSocketBuffers } from '../host/socket-buffers.ts';
import { SocketTransport, sharedReceiveBuffer } from '../host/socket-transport.ts';
import type { TransportEvents } from '../transport.ts';
import { type Dial, DialFailure } from './messages.ts';

export class DialedTransport extends SocketTransport {
  #events: TransportEvents | undefined;

  /**
   * Begins to connect. `start` must follow in the same turn of the event loop.
   *
   * @throws Error if Node rejects the address or the TLS options.
   */
  constructor({ address, tls, buffers }: Dial, onOpen: () => void) {
    const context = process.getBuiltinModule('node:tls').createSecureContext(tls.options);
    const onread = { buffer: sharedReceiveBuffer, callback: (length: number) => this.#onRead(length) };
    const { socket } = dialTls(address, { context, isHostVerified: tls.isHostVerified }, onread, {
      onOpen(descriptor) {
        setSocketBuffers(descriptor, buffers);
        onOpen();
      },
      onClosed: (reason, isRefused, isUntrusted) => {
        const code = isUntrusted ? DialFailure.UNTRUSTED : isRefused ? DialFailure.REFUSED : undefined;
        this.#events!.onClosed(Object.assign(new Error(reason), { code }));
      },
    });
    super(socket);
  }

  start(events: TransportEvents): void {
    this.#events = events;
    this.socket.on('drain', () => events.onDrained());
  }

  #onRead(length: number): boolean {
    this.#events!.onBytes(sharedReceiveBuffer, length);
    return this.mayContinue(false, length);
  }
}
