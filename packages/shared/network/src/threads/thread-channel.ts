/** Presents a connection that a network thread has opened as the `SocketChannel` that a `ClientConnection` uses. */
import type { SocketChannel, SocketEvents } from '@skarab/connections';
import type { Transport } from '../transport.ts';
import { DialFailure } from './messages.ts';

/** Starts the transport. Its bytes are valid only during `events.onBytes`, because they lie in the mailbox. */
export function channelOver(transport: Transport, events: SocketEvents): SocketChannel {
  transport.start({
    space: () => undefined,
    onFilled: () => {},
    onOpened: () => events.onOpen(),
    onBytes: (chunk, length) => events.onBytes(chunk, length),
    onDrained: () => {},
    onEnded: () => {},
    onClosed(error) {
      const { message, code } = error as NodeJS.ErrnoException;
      events.onClosed(message, code === DialFailure.REFUSED, code === DialFailure.UNTRUSTED);
    },
  });

  return {
    write(chunks, onWritten) {
      transport.write(chunks);
      if (onWritten !== undefined) void transport.flushed().then(onWritten);
    },
    close: () => transport.close(new Error('closed by this side')),
  };
}
