/** Sends requests from one node of a service to another, such as its leader. */
import { KafkaError, messageOf } from '@skarab/base';
import { type HttpRequest, type HttpResponse, type HttpSecurity, text } from '@skarab/http';
import { HttpClient, type OutgoingRequest, type ReceivedResponse } from '@skarab/http-client';

const LIMITS = { timeoutMs: 30_000, maxResponseBytes: 64 << 20 };
const COPIED_HEADERS = ['accept', 'authorization', 'content-type'];

const cleartext = new HttpClient(LIMITS);

/**
 * A request could not be forwarded. The code is IDENTITY if the caller's identity cannot be passed on, and otherwise
 * UNREACHABLE, with the connection error as the cause.
 */
export class ForwardingError extends KafkaError {
  override readonly name = 'ForwardingError';

  /** True if the request has certainly had no effect, because no connection was opened. */
  get isUnsent(): boolean {
    return this.code === 'IDENTITY' || (this.cause as NodeJS.ErrnoException).code === 'ECONNREFUSED';
  }
}

/**
 * Sends a request in this node's own name, and resolves with the response, whatever its status.
 *
 * @throws ForwardingError
 */
export async function sendToNode(
  url: string,
  request: OutgoingRequest,
  { certificates }: HttpSecurity,
): Promise<ReceivedResponse> {
  // Over TLS, each request opens a new connection, so that it uses the latest certificates.
  const secure = certificates && new HttpClient({ ...LIMITS, tls: certificates.clientOptions });
  try {
    return await (secure ?? cleartext).request(url, request);
  } catch (cause) {
    const message = `No response from ${url}: ${messageOf(cause)}`;
    throw new ForwardingError('UNREACHABLE', message, { cause, retriable: true });
  } finally {
    secure?.close();
  }
}

/**
 * Forwards a request with its caller's identity. `changes` provides the body, additional headers, and optionally a
 * different path.
 *
 * @throws ForwardingError
 */
export async function forwardRequest(
  url: string,
  request: HttpRequest,
  changes: Pick<OutgoingRequest, 'path' | 'headers' | 'body'>,
  security: HttpSecurity,
): Promise<HttpResponse> {
  const { method, caller } = request;
  const { path = request.url, body } = changes;
  const { authentication } = security;
  const identity = authentication === undefined ? {} : authentication.forwardingHeaders({ caller, method, url: path });
  if (identity === undefined) {
    const message = 'Cannot forward the request of a client with a certificate: set inter.instance.secret';
    throw new ForwardingError('IDENTITY', message);
  }

  const headers: Record<string, string> = { ...changes.headers, ...identity };
  for (const name of COPIED_HEADERS) {
    const value = request.headers[name];
    if (value !== undefined) headers[name] = String(value);
  }

  const received = await sendToNode(url, { method, path, headers, body }, security);
  const response = text(received.status, received.text(), received.headers['content-type']);
  const { location } = received.headers;
  return location === undefined ? response : { ...response, headers: { ...response.headers, location } };
}
