/**
 * Sends requests to an identity provider. The options `ssl.*` of the login module name its authority, and the certificate of the client if it needs one.
 *
 * Source: org.apache.kafka.common.security.oauthbearer.internals.secured.JaasOptionsUtils.
 */
import type { Buffer } from 'node:buffer';
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import type { SecureContext } from 'node:tls';
import { parseSecurityConfigs } from '@skarab/config';
import { clientTlsContext } from '../../tls/tls-options.ts';

interface ProviderRequest {
  readonly method?: 'POST';
  readonly headers?: Headers;
  readonly body?: URLSearchParams;
  readonly signal: AbortSignal;
}

/** The part of `fetch` that requests to an identity provider need. */
export type ProviderFetch = (url: URL, request: ProviderRequest) => Promise<Pick<Response, 'ok' | 'status' | 'json'>>;

/** `options` are those of the login module. Errors: `ConfigError` if its stores cannot be used. */
export function providerFetch(url: URL, options: ReadonlyMap<string, string>): ProviderFetch {
  const isConfigured = [...options.keys()].some((name) => name.startsWith('ssl.'));
  if (url.protocol !== 'https:' || !isConfigured) return fetch;
  return fetchWith(clientTlsContext(parseSecurityConfigs(options), (path): Buffer => readFileSync(path), false));
}

/** Node's `fetch` takes no certificates. */
function fetchWith(secureContext: SecureContext): ProviderFetch {
  const { request, Agent } = process.getBuiltinModule('node:https');
  const { text } = process.getBuiltinModule('node:stream/consumers');
  const agent = new Agent({ secureContext });
  return async (url, { method = 'GET', headers = [], body, signal }) => {
    const all = {
      ...Object.fromEntries(headers),
      ...(body !== undefined && { 'content-type': 'application/x-www-form-urlencoded' }),
    };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(url, { method, headers: all, agent, signal }, resolve).on('error', reject).end(body?.toString());
    });
    const content = await text(response);
    const status = response.statusCode ?? 0;
    return { ok: status >= 200 && status < 300, status, json: async () => JSON.parse(content) };
  };
}
