/** Queries a policy of Open Policy Agent over HTTP or HTTPS. */
import type { Buffer } from 'node:buffer';
import { StateError } from '@skarab/base';
import { trustedCertificates } from '../../tls/certificate-store.ts';
import { certificatesIn } from '../../tls/pem.ts';
import { readStore } from '../../tls/read-store.ts';

interface PolicyEndpointOptions {
  readonly url: URL;
  /** Sent as a bearer token; null for none. */
  readonly token: string | null;
  /** The certificates to trust; null for those that the platform trusts. */
  readonly trustStore: { readonly bytes: Buffer; readonly password: string } | null;
}

const TIMEOUT_MS = 5_000;
const MAX_CONNECTIONS = 32;
/** A response with a decision is much smaller. */
const MAX_RESPONSE_LENGTH = 65_536;

/** Returns a function that resolves with the decision about an input document. A response without a result is a refusal. */
export function policyEndpoint({ url, token, trustStore }: PolicyEndpointOptions): (input: object) => Promise<boolean> {
  const { request, Agent } = process.getBuiltinModule(url.protocol === 'https:' ? 'node:https' : 'node:http');
  const ca = trustStore === null ? undefined : authoritiesIn(trustStore.bytes, trustStore.password);
  const agent = new Agent({ keepAlive: true, maxSockets: MAX_CONNECTIONS, ...(ca !== undefined && { ca }) });
  const headers = { 'content-type': 'application/json', ...(token !== null && { authorization: `Bearer ${token}` }) };
  return (input) => {
    const { promise, resolve, reject } = Promise.withResolvers<boolean>();
    const body = JSON.stringify({ input });
    const sent = request(url, { method: 'POST', agent, headers }, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => {
        text += chunk;
        if (text.length > MAX_RESPONSE_LENGTH) sent.destroy(new StateError('the response is too long'));
      });
      response.on('error', reject);
      response.on('end', () => {
        try {
          if (response.statusCode !== 200) throw new StateError(`${url.href} responded with ${response.statusCode}`);
          resolve((JSON.parse(text) as { result?: unknown } | null)?.result === true);
        } catch (error) {
          reject(error);
        }
      });
    });
    // Queries can wait for a connection, which does not count.
    sent.once('socket', () => {
      const timer = setTimeout(() => sent.destroy(new StateError(`${url.href} did not respond in time`)), TIMEOUT_MS);
      sent.once('close', () => clearTimeout(timer));
    });
    sent.on('error', reject);
    sent.end(body);
    return promise;
  };
}

function authoritiesIn(bytes: Buffer, password: string): string[] {
  const certificates = bytes.includes('-----BEGIN ')
    ? certificatesIn(bytes.toString())
    : trustedCertificates(readStore(bytes, password));
  return certificates.map((certificate) => certificate.toString());
}
