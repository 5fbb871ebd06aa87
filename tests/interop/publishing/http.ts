/** The HTTP servers of a rehearsal, which stand in front of the registries or in place of GitHub. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';

export type Handler = (request: IncomingMessage, body: Buffer, response: ServerResponse) => unknown;

/** Is called when a destination has stored something, before the publisher gets the response. */
export type OnWrite = (what: string) => void;

/** Listens on loopback until `stack` is disposed, and returns the port. */
export async function serve(stack: AsyncDisposableStack, handle: Handler, tls?: { key: Buffer; cert: Buffer }) {
  const listener = (incoming: IncomingMessage, response: ServerResponse): void =>
    void buffer(incoming)
      .then((body) => handle(incoming, body, response))
      .catch((error) => (response.headersSent ? response.destroy() : response.writeHead(500).end(`${error}`)));
  const server = (tls === undefined ? createServer(listener) : createTlsServer(tls, listener)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  stack.defer(() => void server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

/** Passes a request on to a port, and its response back. `onSuccess` is called in between. */
export async function forward(port: number, [incoming, body, response]: Parameters<Handler>, onSuccess: () => void) {
  const { 'transfer-encoding': _, ...headers } = incoming.headers;
  const options = {
    method: incoming.method,
    path: incoming.url,
    headers: { ...headers, 'content-length': body.length },
  };
  const outgoing = request({ host: '127.0.0.1', port, agent: false, ...options }).end(body);
  const [upstream] = (await once(outgoing, 'response')) as [IncomingMessage];
  if (upstream.statusCode! < 300) onSuccess();
  await pipeline(upstream, response.writeHead(upstream.statusCode!, upstream.headers));
}
