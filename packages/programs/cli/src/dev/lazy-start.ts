/**
 * Starts a service on demand. It listens on the service's port, starts the service when the first client connects, and
 * then proxies all connections to the service.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { type Logger, listenError } from '@skarab/base';
import type { Service } from '@skarab/service';

const HOST = '127.0.0.1';
const MAX_CONNECTIONS = 256;

/**
 * `start` must run the service on another port of the same host.
 *
 * @throws TransportError LISTEN.
 */
export async function startOnFirstConnection(
  port: number,
  start: () => Promise<Service>,
  logger: Logger,
): Promise<Pick<Service, 'url' | 'close'>> {
  const visitors = new Set<Socket>();
  let started: Promise<Service> | undefined;

  const passOn = async (visitor: Socket): Promise<void> => {
    started ??= start();
    const { url } = await started;
    if (visitor.destroyed) return;
    const inner = connect({ host: HOST, port: Number(new URL(url).port), noDelay: true });
    inner.on('error', () => visitor.destroy());
    visitor.once('close', () => inner.destroy());
    visitor.pipe(inner).pipe(visitor);
  };

  const server = createServer({ noDelay: true }, (visitor) => {
    visitors.add(visitor.on('error', () => {}).once('close', () => visitors.delete(visitor)));
    passOn(visitor).catch((error: Error) => {
      logger.error({ error: error.message }, 'Cannot start the service that a visitor has asked for');
      visitor.destroy();
    });
  });
  server.maxConnections = MAX_CONNECTIONS;
  await once(server.listen(port, HOST), 'listening').catch((error: Error) => {
    throw listenError(`${HOST}:${port}`, error);
  });

  return {
    url: `http://${HOST}:${(server.address() as AddressInfo).port}`,
    close: async () => {
      server.close();
      for (const visitor of visitors) visitor.destroy();
      await (await started?.catch(() => undefined))?.close();
    },
  };
}
