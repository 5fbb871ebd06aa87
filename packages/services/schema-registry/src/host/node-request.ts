/** Sends a request to another node. Over TLS, it trusts the certificate authorities in this node's own configuration. */
import type { IncomingMessage } from 'node:http';
import type { SecureContext } from 'node:tls';

export interface NodeRequest {
  readonly method: string;
  /** The path and query. They are sent verbatim, because parsing them as a URL would change subjects such as `.` and `a\b`. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | undefined;
  readonly timeoutMs: number;
  /** The TLS settings, which apply only to https URLs. */
  readonly secureContext: SecureContext | undefined;
}

export interface NodeResponse {
  readonly status: number;
  readonly contentType: string | undefined;
  readonly body: string;
}

/** Errors: any error of node:http; an AbortError after `timeoutMs`. */
export async function requestNode(url: string, options: NodeRequest): Promise<NodeResponse> {
  const { method, path, headers, body, timeoutMs, secureContext } = options;
  const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
  const settings = { method, path, headers, signal: AbortSignal.timeout(timeoutMs) };
  const tls = { agent: false, ...(secureContext !== undefined && { secureContext }) };
  // An import of node:http would also load Node's WebSocket client, which delays the start by 50 ms.
  const request = url.startsWith('https:')
    ? process.getBuiltinModule('node:https').request(url, { ...settings, ...tls }, resolve)
    : process.getBuiltinModule('node:http').request(url, settings, resolve);
  request.on('error', reject).end(body);
  const response = await promise;
  const chunks = await response.toArray();
  return {
    status: response.statusCode ?? 0,
    contentType: response.headers['content-type'],
    body: Buffer.concat(chunks).toString(),
  };
}
