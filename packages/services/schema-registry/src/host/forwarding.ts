/** Forwards write requests from this node to the leader. */
import type { HttpRequest, HttpResponse, HttpSecurity } from '@skarab/http';
import { type ForwardingError, forwardRequest } from '@skarab/service';
import { RestError } from '../core/rest-error.ts';

/**
 * Marks a forwarded request, so that it is not forwarded in a loop while the nodes disagree about the leader.
 * Confluent's nodes use the same header.
 */
const FORWARDED = 'x-forward';

export const isForwarded = ({ headers }: HttpRequest): boolean => headers[FORWARDED] !== undefined;

/** Returns whether the leader was unreachable or no longer leads, so that a retry with the next leader may succeed. */
export const isLeaderLost = ({ errorCode }: RestError): boolean => errorCode === 50003 || errorCode === 50004;

/** True if the change was certainly not made: no connection to the leader was opened. */
export const isUnsent = ({ cause }: RestError): boolean => (cause as ForwardingError | undefined)?.isUnsent === true;

/**
 * Forwards a request with the caller's identity, and returns the leader's response.
 *
 * Code path: registration, step 4 — on a follower, sends the request to the leader, where it starts again at step 1.
 *
 * @throws RestError 50003 if the leader does not respond or no longer leads.
 * @throws RestError 50005 if the caller's identity cannot be forwarded.
 */
export async function forward(
  leaderUrl: string,
  request: HttpRequest,
  body: unknown,
  security: HttpSecurity,
): Promise<HttpResponse> {
  if (isForwarded(request)) throw notForwarded(leaderUrl);
  const changes = { headers: { [FORWARDED]: 'true' }, body: JSON.stringify(body) };
  const response = await forwardRequest(leaderUrl, request, changes, security).catch((error: ForwardingError) => {
    throw error.code === 'IDENTITY' ? new RestError(50005, error.message) : notForwarded(leaderUrl, error);
  });
  if (response.status === 500 && /"error_code":5000[34]\b/.test(String(response.body))) throw notForwarded(leaderUrl);
  return response;
}

function notForwarded(leaderUrl: string, cause?: unknown): RestError {
  return new RestError(50003, `Error while forwarding the request to the leader ${leaderUrl}`, { cause });
}
