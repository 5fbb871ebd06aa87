/**
 * Opens connections, either by passing the application's TLS options to Node's `tls.connect`, or by calling the
 * application's socket factory.
 */
import { isIP, type Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import type { Dialer } from '@skarab/connections';

/**
 * What a socket factory receives. It must call `onConnect` once the socket is connected. `ssl` is undefined without
 * TLS.
 */
export interface ISocketFactoryArgs {
  host: string;
  port: number;
  ssl: ConnectionOptions;
  /** The factory must call this once the socket is connected. */
  onConnect: () => void;
}

/** Opens the socket of a connection, for example through a proxy. */
export type ISocketFactory = (args: ISocketFactoryArgs) => Socket;

const defaultSocketFactory: ISocketFactory = ({ host, port, ssl, onConnect }) => {
  const { connect } = process.getBuiltinModule('node:tls');
  // IP addresses are not allowed as names for SNI.
  return connect({ host, port, ...(isIP(host) === 0 && { servername: host }), ...ssl }, onConnect);
};

export function socketDialer(
  ssl: ConnectionOptions | true | undefined,
  createSocket: ISocketFactory = defaultSocketFactory,
): Dialer {
  return {
    dial({ host, port }, events) {
      let failure: NodeJS.ErrnoException = new Error('the other side closed the connection');
      // Without TLS, factories receive undefined, as in kafkajs.
      const options = (ssl === true ? {} : ssl) as ConnectionOptions;
      const socket = createSocket({ host, port, ssl: options, onConnect: () => events.onOpen() });
      socket.setNoDelay(true);

      socket.on('data', (chunk) => events.onBytes(chunk as Buffer, chunk.length));
      socket.on('error', (error) => {
        failure = error;
        // Destroy the socket explicitly, because Node.js leaves it open after a TLS record fails to decrypt.
        socket.destroy();
      });
      socket.on('end', () => socket.destroy());
      socket.on('close', () => events.onClosed(failure.message, failure.code === 'ECONNREFUSED'));

      return {
        write(chunks, onWritten) {
          socket.cork();
          for (const chunk of chunks) if (chunk.byteLength > 0) socket.write(chunk);
          if (onWritten !== undefined) socket.write('', () => onWritten());
          socket.uncork();
        },
        close() {
          socket.destroy();
        },
      };
    },
  };
}
