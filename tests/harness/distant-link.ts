/**
 * Simulates a network link with latency, in front of a listener that is bound to 127.0.0.1 and advertises 127.0.0.2
 * with the same port.
 */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';

export interface DistantLink extends Disposable {
  /** HOST:PORT for clients. */
  readonly address: string;
  /** Returns how often clients have sent something, which is about the number of their requests. */
  writeCount(): number;
}

/** The link has no bandwidth limit, and socket buffer sizes have no effect on it. */
export async function startDistantLink(port: number, roundTripMs: number): Promise<DistantLink> {
  const sockets = new Set<Socket>();
  let writeCount = 0;

  const forward = (from: Socket, to: Socket): void => {
    sockets.add(from);
    from.on('data', (chunk) => setTimeout(() => to.write(chunk), roundTripMs / 2));
    from.on('error', () => {});
    from.on('close', () => {
      sockets.delete(from);
      setTimeout(() => to.end(), roundTripMs / 2);
    });
  };

  const server = createServer({ noDelay: true }, (client) => {
    const broker = connect({ host: '127.0.0.1', port, noDelay: true });
    client.on('data', () => writeCount++);
    forward(client, broker);
    forward(broker, client);
  });
  await once(server.listen(port, '127.0.0.2'), 'listening');

  return {
    address: `127.0.0.2:${port}`,
    writeCount: () => writeCount,
    [Symbol.dispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
