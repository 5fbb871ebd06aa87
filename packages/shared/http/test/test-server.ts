import type { TestContext } from 'node:test';
import { type Logger, silentLogger } from '@skarab/base';
import { HttpServer, type HttpServerOptions } from '@skarab/http';

export interface Running {
  readonly server: HttpServer;
  readonly url: string;
  /** The errors that the server has logged, as JSON. */
  readonly logged: string[];
}

/** Starts a server on a free port; it stops with the test. */
export async function start(t: TestContext, options: Partial<HttpServerOptions>): Promise<Running> {
  const logged: string[] = [];
  const logger: Logger = { ...silentLogger, error: (fields) => logged.push(JSON.stringify(fields)) };
  const server = new HttpServer({ host: '127.0.0.1', port: 0, routes: [], logger, ...options });
  await server.start();
  t.after(() => server.stop(0));
  return { server, url: `http://127.0.0.1:${server.port}`, logged };
}
