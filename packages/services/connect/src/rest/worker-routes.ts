/** The requests between workers over HTTP, as the JVM's workers send and serve them. */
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

/** Returns the way to the leader over HTTP. `prefix` precedes the paths, such as `/primary/backup` for a flow of MirrorMaker. */
export function httpLeaderPort(security: HttpSecurity = {}, prefix = ''): LeaderPort {
  return async (leaderUrl, { kind, connector, body, signature }) => {
    const path = `${prefix}/connectors/${encodeURIComponent(connector)}/${kind}`;
    const signed = signature && { [SIGNATURE]: signature.value, [ALGORITHM]: signature.algorithm };
    const headers = { 'content-type': 'application/json', ...signed };
    const response = await sendToNode(leaderUrl, { method: METHODS[kind], path, headers, body }, security);
    if (response.ok) return;
    const message = `The leader ${leaderUrl} has responded with ${response.status}: ${response.text().slice(0, MAX_QUOTED_LENGTH)}`;
    throw new ConnectError(response.status, message, { retriable: response.status !== 400 && response.status !== 413 });
  };
}

/**
 * Returns the routes by which other workers reach a leader. They need no login, because the requests are signed; with `security.authentication`, they must
 * be. `prefix` may have parameters, by which `herderOf` finds the worker. That function may throw a `ConnectError`.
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
      // Anyone can send this request, so its body is not read in vain.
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
