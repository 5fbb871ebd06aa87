/** Forwards requests for changes from this node to the leader. */
import { type HttpRequest, type HttpResponse, type HttpSecurity, text } from '@skarab/http';
import { HttpClient } from '@skarab/http-client';
import { RestError } from '../core/rest-error.ts';

/** Marks a forwarded request, so that it is not forwarded in a loop while the nodes disagree about the leader. Confluent's nodes use the same header. */
const FORWARDED = 'x-forward';
const LIMITS = { timeoutMs: 30_000, maxResponseBytes: 64 << 20 };
const COPIED_HEADERS = ['accept', 'authorization', 'content-type'];

const cleartext = new HttpClient(LIMITS);

export const isForwarded = ({ headers }: HttpRequest): boolean => headers[FORWARDED] !== undefined;

/** Returns whether the leader was unreachable or no longer leads, so that a retry with the next leader may succeed. */
export const isLeaderLost = ({ errorCode }: RestError): boolean => errorCode === 50003 || errorCode === 50004;

/** True if the change was certainly not made: no connection to the leader was opened. */
export const isUnsent = ({ cause }: RestError): boolean =>
  (cause as NodeJS.ErrnoException | undefined)?.code === 'ECONNREFUSED';

/**
 * Forwards a request with the caller's identity, and returns the leader's response.
 * Errors: RestError 50003 if the leader does not respond or no longer leads; 50005 if the caller's identity cannot be forwarded.
 *
 * Walk: registration 4 — on a follower, sends the request to the leader, where it starts again at step 1.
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
  // Over TLS, each request has a connection of its own, so that it uses the latest certificates.
  const secure = certificates && new HttpClient({ ...LIMITS, tls: { secureContext: certificates.clientContext } });
  let response: HttpResponse;
  try {
    const { method, url: path } = request;
    const received = await (secure ?? cleartext).request(leaderUrl, {
      method,
      path,
      headers,
      body: JSON.stringify(body),
    });
    response = text(received.status, received.text(), received.headers['content-type']);
  } catch (error) {
    throw notForwarded(leaderUrl, error);
  } finally {
    secure?.close();
  }
  if (response.status === 500 && /"error_code":5000[34]\b/.test(String(response.body))) throw notForwarded(leaderUrl);
  return response;
}

function notForwarded(leaderUrl: string, cause?: unknown): RestError {
  return new RestError(50003, `Error while forwarding the request to the leader ${leaderUrl}`, { cause });
}
