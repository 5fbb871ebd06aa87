import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import type { SecureContext } from 'node:tls';
import type { Fetch } from './registry-http.ts';

/** Certificates and keys in PEM, as `tls.createSecureContext` takes them. */
export interface TlsFiles {
  readonly ca?: string | Buffer | undefined;
  readonly cert?: string | Buffer | undefined;
  readonly key?: string | Buffer | undefined;
  readonly passphrase?: string | undefined;
  /** A prepared context to use instead of the fields above. */
  readonly secureContext?: SecureContext | undefined;
  /** Set this to false to accept any server certificate. */
  readonly rejectUnauthorized?: boolean | undefined;
}

/** Returns a `fetch` with its own certificates, which Node's does not support. */
export function tlsFetch(tls: TlsFiles): Fetch {
  const agent = new Agent({ ...tls, keepAlive: true });
  return async (url, { method, headers, body, signal }) => {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const options = { agent, method, headers: headers as Record<string, string>, signal: signal ?? undefined };
      request(url, options, resolve).on('error', reject).end(body);
    });
    const chunks: Buffer[] = [];
    for await (const chunk of response) chunks.push(chunk as Buffer);
    // Some responses must not have a body, not even an empty one.
    return new Response(chunks.length === 0 ? null : Buffer.concat(chunks), { status: response.statusCode ?? 502 });
  };
}
