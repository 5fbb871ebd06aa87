/** An HTTP proxy in front of the REST catalog, which adds authentication and faults. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { createServer as createTlsServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';

/** Returns the response, or undefined to close the connection without one. */
type Handler = (
  request: IncomingMessage,
  body: string,
  forward: (path?: string) => Promise<Response>,
) => Promise<Response | undefined>;

/** Returns the URL of the proxy. */
export async function startProxy(
  t: TestContext,
  target: string,
  handle: Handler,
  tls?: ServerOptions,
): Promise<string> {
  const server: Server = tls === undefined ? createServer() : createTlsServer(tls);
  server.on('request', (request, outgoing) => {
    const respond = async (): Promise<void> => {
      const body = await text(request);
      const options = { method: request.method!, headers: { 'content-type': 'application/json' }, body: body || null };
      const response = await handle(request, body, (path = request.url) => fetch(target + path, options));
      if (response === undefined) outgoing.destroy();
      else outgoing.writeHead(response.status).end(await response.text());
    };
    respond().catch(() => outgoing.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `${tls ? 'https://localhost' : 'http://127.0.0.1'}:${(server.address() as AddressInfo).port}`;
}
