/**
 * Sends the changes that clients request from this node to the leader.
 */
import { type HttpRequest, type HttpResponse, type HttpSecurity, text } from '@skarab/http';
import { RestError } from '../core/rest-error.ts';
import { requestNode } from './node-request.ts';

/** Marks forwarded requests, so that none goes in circles while the nodes disagree. Confluent's nodes have the same header. */
const FORWARDED = 'x-forward';
const TIMEOUT_MS = 30_000;
const COPIED_HEADERS = ['accept', 'authorization', 'content-type'];

export const isForwarded = ({ headers }: HttpRequest): boolean => headers[FORWARDED] !== undefined;

/** True if another leader may make the change. */
export const isLeaderLost = ({ errorCode }: RestError): boolean => errorCode === 50003 || errorCode === 50004;

/** True if the change was certainly not made: no connection to the leader was opened. */
export const isUnsent = ({ cause }: RestError): boolean =>
  (cause as NodeJS.ErrnoException | undefined)?.code === 'ECONNREFUSED';

/**
 * Returns the response of the leader, which authenticates the same caller. Errors: RestError 50003 if it does not respond, or does not lead; 50005 if it
 * could not know the caller.
 */
export async function forward(
  leaderUrl: string,
  request: HttpRequest,
  body: unknown,
  { authentication, certificates }: HttpSecurity,
): Promise<HttpResponse> {
  if (isForwarded(request)) throw notForwarded(leaderUrl);
  const identity = authentication === undefined ? {} : authentication.forwardingHeaders(request);
  if (identity === undefined)
    throw new RestError(50005, 'Cannot forward the request of a client with a certificate: set inter.instance.secret');
  const headers: Record<string, string> = { [FORWARDED]: 'true', ...identity };
  for (const name of COPIED_HEADERS) {
    const value = request.headers[name];
    if (value !== undefined) headers[name] = String(value);
  }
  let response: HttpResponse;
  try {
    const received = await requestNode(leaderUrl, {
      ...{ method: request.method, path: request.url, headers, timeoutMs: TIMEOUT_MS },
      body: body === undefined ? undefined : JSON.stringify(body),
      secureContext: certificates?.clientContext,
    });
    response = text(received.status, received.body, received.contentType);
  } catch (error) {
    throw notForwarded(leaderUrl, error);
  }
  if (response.status === 500 && /"error_code":5000[34]\b/.test(String(response.body))) throw notForwarded(leaderUrl);
  return response;
}

function notForwarded(leaderUrl: string, cause?: unknown): RestError {
  return new RestError(50003, `Error while forwarding the request to the leader ${leaderUrl}`, { cause });
}
