/**
 * Sends requests to an identity provider. The login module's `ssl.*` options name the provider's CA, and a client
 * certificate if one is needed.
 *
 * Source: org.apache.kafka.common.security.oauthbearer.internals.secured.JaasOptionsUtils.
 */

import { parseSecurityConfigs, readNamedFile } from '@skarab/config';
import { HttpClient } from '@skarab/http-client';
import { clientTlsContext } from '../../tls/tls-options.ts';

/** What `fetch` and `HttpClient.request` have in common. */
export type ProviderFetch = (
  url: URL,
  request: { method?: 'POST'; headers?: Record<string, string>; body?: string; signal: AbortSignal },
) => Promise<{ readonly ok: boolean; readonly status: number; json(): unknown }>;

/**
 * The timeout here is only a fallback. Each request also has an abort signal with the configured timeout, which is
 * usually much shorter.
 */
const LIMITS = { timeoutMs: 3_600_000, maxResponseBytes: 16 << 20 };

/**
 * `options` are those of the login module.
 *
 * @throws ConfigError if its stores cannot be used.
 */
export function providerFetch(url: URL, options: ReadonlyMap<string, string>): ProviderFetch {
  const isConfigured = [...options.keys()].some((name) => name.startsWith('ssl.'));
  if (url.protocol !== 'https:' || !isConfigured) return fetch;
  const secureContext = clientTlsContext(parseSecurityConfigs(options), readNamedFile, false);
  return new HttpClient({ ...LIMITS, tls: { secureContext } }).request;
}
