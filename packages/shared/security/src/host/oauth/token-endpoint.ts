/**
 * Requests tokens from the token endpoint of an identity provider, and retries until the timeout.
 *
 * Source: org.apache.kafka.common.security.oauthbearer.internals.secured.HttpJwtRetriever,
 * ClientSecretRequestFormatter, ClientAssertionRequestFormatter, JwtBearerRequestFormatter.
 */
import { Buffer } from 'node:buffer';
import { backoffMs, foregroundClock, StateError, sleep } from '@skarab/base';
import { redact } from '@skarab/config';
import type { ProviderFetch } from './provider-fetch.ts';

/** How the node proves its identity. */
export type Grant =
  | { readonly kind: 'secret'; readonly clientId: string; readonly clientSecret: string }
  /** A signed assertion instead of a secret (RFC 7523, section 2.2). */
  | { readonly kind: 'assertion'; readonly clientId: string | null; readonly assertion: () => Promise<string> }
  /** A signed assertion as the grant itself (RFC 7523, section 2.1). */
  | { readonly kind: 'jwt-bearer'; readonly assertion: () => Promise<string> };

export interface TokenEndpointOptions {
  readonly url: URL;
  readonly fetch: ProviderFetch;
  readonly grant: Grant;
  readonly scope: string | null;
  /** The timeout of one attempt. Default: 10 s. */
  readonly timeoutMs: number | null;
  /** The retry backoff, which grows from `sasl.login.retry.backoff.ms` to `sasl.login.retry.backoff.max.ms`. */
  readonly retry: { readonly initialMs: number; readonly maxMs: number };
}

const DEFAULT_TIMEOUT_MS = 10_000;
const ASSERTION_TYPE = 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer';
const JWT_BEARER = 'urn:ietf:params:oauth:grant-type:jwt-bearer';
/** The HTTP 4xx statuses that are retried. All other 4xx statuses are permanent failures. */
const RETRIABLE: ReadonlySet<number> = new Set([408, 425, 429]);

/**
 * Resolves with the access token.
 *
 * @throws StateError
 */
export async function requestToken(options: TokenEndpointOptions): Promise<string> {
  const { grant, scope, retry } = options;
  const deadlineMs = performance.now() + retry.maxMs;
  for (let failures = 0; ; failures++) {
    const delayMs = backoffMs(retry, failures);
    const result = await post(options, await requestOf(grant, scope));
    if ('token' in result) return result.token;
    if (!result.isRetriable || performance.now() + delayMs > deadlineMs) throw new StateError(result.failure);
    await sleep(foregroundClock, delayMs);
  }
}

interface TokenRequest {
  readonly headers: Record<string, string>;
  readonly body: string;
}

async function requestOf(grant: Grant, scope: string | null): Promise<TokenRequest> {
  const body = new URLSearchParams({ grant_type: grant.kind === 'jwt-bearer' ? JWT_BEARER : 'client_credentials' });
  const headers: Record<string, string> = {
    accept: 'application/json',
    'cache-control': 'no-cache',
    'content-type': 'application/x-www-form-urlencoded',
  };
  if (grant.kind === 'secret') {
    const credentials = Buffer.from(`${grant.clientId}:${grant.clientSecret}`).toString('base64');
    headers['authorization'] = `Basic ${credentials}`;
  } else if (grant.kind === 'assertion') {
    body.set('client_assertion_type', ASSERTION_TYPE);
    body.set('client_assertion', await grant.assertion());
    if (grant.clientId !== null) body.set('client_id', grant.clientId);
  } else body.set('assertion', await grant.assertion());
  if (scope !== null) body.set('scope', scope);
  return { headers, body: body.toString() };
}

type Result = { readonly token: string } | { readonly failure: string; readonly isRetriable: boolean };

async function post({ url, fetch, timeoutMs }: TokenEndpointOptions, request: TokenRequest): Promise<Result> {
  try {
    const signal = AbortSignal.timeout(timeoutMs ?? DEFAULT_TIMEOUT_MS);
    const response = await fetch(url, { ...request, method: 'POST', signal });
    const { status } = response;
    if (!response.ok) {
      const isRetriable = status >= 500 || RETRIABLE.has(status);
      return {
        failure: `the token endpoint ${url.origin}${url.pathname} responded with status ${status}`,
        isRetriable,
      };
    }

    const { access_token: access, id_token: id } = (await response.json()) as Record<string, unknown>;
    const token = access ?? id;
    return typeof token === 'string' && token.trim() !== ''
      ? { token: token.trim() }
      : { failure: `the response of the token endpoint ${url.origin}${url.pathname} has no token`, isRetriable: false };
  } catch (error) {
    const { message, cause } = error as Error;
    return {
      failure: `cannot reach the token endpoint ${url.origin}${url.pathname}: ${redact(String(cause ?? message))}`,
      isRetriable: true,
    };
  }
}
