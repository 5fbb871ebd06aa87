/** Queries a policy of Open Policy Agent over HTTP or HTTPS. */

import type { Buffer } from 'node:buffer';
import { StateError } from '@skarab/base';
import { HttpClient } from '@skarab/http-client';
import { trustedCertificates } from '../../tls/certificate-store.ts';
import { certificatesIn } from '../../tls/pem.ts';
import { readStore } from '../../tls/read-store.ts';

interface PolicyEndpointOptions {
  readonly url: URL;
  /** Sent as a bearer token; null for none. */
  readonly token: string | null;
  /** The trust store, or null to use the platform's trusted certificates. */
  readonly trustStore: { readonly bytes: Buffer; readonly password: string } | null;
}

/** The limits of a query. A response with a decision is much smaller than `maxResponseBytes`. */
const LIMITS = { timeoutMs: 5000, maxResponseBytes: 64 << 10, maxConnections: 32 };

/**
 * Returns a function that resolves with the decision about an input document. A response without a result is a denial.
 */
export function policyEndpoint({ url, token, trustStore }: PolicyEndpointOptions): (input: object) => Promise<boolean> {
  const ca = trustStore === null ? undefined : trustedCertificatesIn(trustStore.bytes, trustStore.password);
  const client = new HttpClient({ ...LIMITS, tls: { ca } });
  const headers = { 'content-type': 'application/json', ...(token !== null && { authorization: `Bearer ${token}` }) };
  return async (input) => {
    const response = await client.request(url, { method: 'POST', headers, body: JSON.stringify({ input }) });
    if (response.status !== 200) throw new StateError(`${url.origin}${url.pathname} responded with ${response.status}`);
    return (response.json() as { result?: unknown } | null)?.result === true;
  };
}

function trustedCertificatesIn(bytes: Buffer, password: string): string[] {
  const certificates = bytes.includes('-----BEGIN ')
    ? certificatesIn(bytes.toString())
    : trustedCertificates(readStore(bytes, password));
  return certificates.map((certificate) => certificate.toString());
}
