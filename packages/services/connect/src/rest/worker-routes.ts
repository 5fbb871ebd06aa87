/** Sends and serves the HTTP requests between workers, in the same format as JVM workers. */
import { type HttpRequest, type HttpResponse, type HttpSecurity, json, type Route } from '@skarab/http';
import { sendToNode } from '@skarab/service';
import { ConnectError } from '../core/connect-error.ts';
import type { Herder } from '../herder/herder.ts';
import { type LeaderPort, requireSignature, type WorkerRequest } from '../herder/worker-request.ts';

const SIGNATURE = 'x-connect-authorization';
const ALGORITHM = 'x-connect-request-signature-algorithm';
const METHODS = { tasks: 'POST', fence: 'PUT' } as const;
const MAX_QUOTED_LENGTH = 500;

export const errorResponse = (status: number, message: string): HttpResponse =>
  json(status, { error_code: status, message });

/**
 * Returns a `LeaderPort` that sends requests over HTTP. `prefix` is put before each path, such as `/primary/backup` for
 * a MirrorMaker flow.
 */
export function httpLeaderPort(security: HttpSecurity = {}, prefix = ''): LeaderPort {
  return async (leaderUrl, { kind, connector, body, signature }) => {
    const path = `${prefix}/connectors/${encodeURIComponent(connector)}/${kind}`;
    const signed = signature && { [SIGNATURE]: signature.value, [ALGORITHM]: signature.algorithm };
    const headers = { 'content-type': 'application/json', ...signed };
    const response = await sendToNode(leaderUrl, { method: METHODS[kind], path, headers, body }, security);
    if (response.ok) return;
    const message = `The leader ${leaderUrl} has responded with ${response.status}: ${response.text().slice(0, MAX_QUOTED_LENGTH)}`;
    throw new ConnectError(response.status, message);
  };
}

/**
 * Returns the routes for internal requests to the leader. They skip HTTP authentication, because the requests are
 * signed with the session key. With `security.authentication`, the signature is mandatory.
 *
 * `prefix` may contain path parameters, which `herderOf` uses to select the worker. `herderOf` may throw a
 * `ConnectError`.
 */
export function workerRoutes(
  herderOf: (request: HttpRequest) => Herder,
  security: HttpSecurity = {},
  prefix = '',
): Route[] {
  const serve = async (kind: WorkerRequest['kind'], request: HttpRequest): Promise<HttpResponse> => {
    const { [SIGNATURE]: value, [ALGORITHM]: algorithm } = request.headers;
    const signature = typeof value === 'string' && typeof algorithm === 'string' ? { algorithm, value } : undefined;
    try {
      // This route is unauthenticated, so reject an unsigned request before reading its body.
      if (security.authentication !== undefined) requireSignature(signature);
      const herder = herderOf(request);
      const received = { kind, connector: request.params['connector']!, body: await request.bytes(), signature };
      await herder.onWorkerRequest(received, security.authentication !== undefined);
      return { status: 204, headers: {}, body: '' };
    } catch (error) {
      if (error instanceof ConnectError) return errorResponse(error.status, error.message);
      throw error;
    }
  };

  return (['tasks', 'fence'] as const).map((kind) => {
    return {
      method: METHODS[kind],
      path: `${prefix}/connectors/:connector/${kind}`,
      isPublic: true,
      handle: (request) => serve(kind, request),
    };
  });
}
