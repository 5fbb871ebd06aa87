/**
 * Helpers for all routes of the REST API. They handle content types and errors, and forward a request to the worker
 * that can serve it.
 */

import { type Clock, KafkaError, type Logger } from '@skarab/base';
import { parseWithSource } from '@skarab/base/json';
import { parseJson } from '@skarab/connector';
import { HttpError, type HttpRequest, type HttpResponse, type HttpSecurity } from '@skarab/http';
import { type DeclareRoute, routesIn } from '@skarab/http/api';
import { ForwardingError, forwardRequest } from '@skarab/service';
import type { ConnectWorker } from '../connect-worker.ts';
import { ConnectError, WrongWorkerError } from '../core/connect-error.ts';
import type { ConnectorInfo } from '../core/views.ts';
import type { Herder } from '../herder/herder.ts';
import { errorResponse } from './worker-routes.ts';

export interface ApiDependencies {
  /**
   * Returns the worker.
   *
   * @throws ConnectError 503 while it is starting.
   */
  worker(): ConnectWorker;
  /** The scheme of the listener. */
  readonly scheme: string;
  /** The listener's authentication, and the TLS certificates with which requests are forwarded. */
  readonly security: HttpSecurity;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The argument of a route handler. `name` is the first path parameter, such as the connector name. */
export interface ApiCall {
  readonly worker: ConnectWorker;
  readonly herder: Herder;
  readonly name: string;
  readonly request: HttpRequest;
  /** Replaces the request body that is sent if the request has to be forwarded to the leader. */
  forwardAs(body: object): void;
}

/**
 * Parses a JSON configuration. Numbers and booleans become strings with their original spelling, so `1.0` stays `1.0`.
 */
export const parseConfigJson = (text: string): unknown => parseWithSource(text, (source) => source);

export function connectRoutes(
  dependencies: ApiDependencies,
  parse: (text: string) => unknown = parseJson,
): DeclareRoute<ApiCall> {
  const bodies = new WeakMap<HttpRequest, Uint8Array>();

  const declare = routesIn<ApiCall>({
    clock: dependencies.clock,
    readJson: async (request) => {
      const body = await request.bytes();
      bodies.set(request, body);
      try {
        // Use TextDecoder, because unlike `Buffer.toString` it drops the byte order mark that some Windows editors
        // write.
        return parse(new TextDecoder().decode(body));
      } catch {
        throw new HttpError(400, 'The request body is not valid JSON');
      }
    },
    serve: async (request, respond) => {
      checkContentType(request);

      try {
        const worker = dependencies.worker();
        const forwardAs = (body: object): void => void bodies.set(request, Buffer.from(JSON.stringify(body)));
        const call = {
          worker,
          herder: worker.herder,
          name: Object.values(request.params)[0] ?? '',
          request,
          forwardAs,
        };

        return await respond(call).catch((error: unknown) => {
          if (!(error instanceof WrongWorkerError)) throw error;
          return forward(dependencies, request, bodies.get(request), error);
        });
      } catch (error) {
        if (error instanceof ConnectError) return errorResponse(error.status, error.message);
        if (error instanceof HttpError || !(error instanceof KafkaError)) throw error;
        dependencies.logger.error({ error }, 'request failed');
        return errorResponse(500, error.message);
      }
    },
  });

  // Accept a trailing slash on every path, as the JVM's REST framework (Jersey) does.
  return (line, summary, shape, handle) => declare(line, summary, { ...shape, acceptsEndSlash: true }, handle);
}

/** Rejects a request body whose content type is not JSON with 415, as the JVM does. */
function checkContentType({ method, headers }: HttpRequest): void {
  const type = headers['content-type'];
  if (method === 'GET' || method === 'HEAD' || type === undefined) return;
  if (!/^application\/json\b/i.test(type)) throw new HttpError(415, '');
}

/**
 * Forwards a request to the worker that can handle it. As on the JVM, the query parameter `forward` limits this to two
 * hops: to the leader, and from there to the task's owner.
 */
async function forward(
  dependencies: ApiDependencies,
  request: HttpRequest,
  body: Uint8Array | undefined,
  wrongWorker: WrongWorkerError,
): Promise<HttpResponse> {
  const hops = request.query.get('forward');
  if (wrongWorker.url === undefined || (hops !== null && hops.toLowerCase() !== 'true')) throw wrongWorker;

  const query = new URLSearchParams(request.query);
  query.set('forward', String(hops === null));
  const path = `${request.url.split('?')[0]}?${query}`;
  const worker = dependencies.worker();
  const { authentication, ...withoutAuthentication } = dependencies.security;

  // The request may be forwarded with this worker's client certificate instead of the caller's, because all
  // authenticated callers have the same permissions.
  const identity = authentication?.forwardingHeaders({ caller: request.caller, method: request.method, url: path });
  const security = identity === undefined ? withoutAuthentication : dependencies.security;
  const response = await forwardRequest(wrongWorker.url, request, { path, body }, security).catch((error: unknown) => {
    if (!(error instanceof ForwardingError)) throw error;
    worker.heartbeatNow();
    throw new ConnectError(error.isUnsent ? 409 : 500, `IO Error trying to forward REST request: ${error.message}`);
  });
  if (response.status >= 300) return response;

  // Catch up with the config topic, so that the client can read its own write from this worker.
  await worker.herder
    .refresh()
    .catch((error: unknown) => dependencies.logger.warn({ error }, 'cannot read the change yet'));
  if (response.body === '') return { ...response, headers: {} };

  // Mask secrets in the response here, because a JVM leader does not.
  const info = JSON.parse(String(response.body)) as Partial<ConnectorInfo>;
  if (info.config === undefined) return response;
  return { ...response, body: JSON.stringify({ ...info, config: worker.herder.redactSecrets(info.config) }) };
}
