/**
 * Explains failed TLS handshakes to operators.
 */

/** The fields that node:tls adds to OpenSSL's errors. */
interface HandshakeError extends Error {
  readonly code?: string;
  /** OpenSSL's message without its codes. */
  readonly reason?: string;
}

const untrusted =
  "the client does not trust this node's certificate; check its trust store, and that the certificate has the name the client connects to";

/**
 * Each pair holds a substring and an explanation. The explanation applies to handshake errors whose code contains the
 * substring.
 */
const meanings: readonly (readonly [string, string])[] = [
  [
    'NO_SHARED_CIPHER',
    'the client supports none of the cipher suites of this listener (ssl.cipher.suites, or the type of its key)',
  ],
  ['UNSUPPORTED_PROTOCOL', 'the client supports none of the TLS versions in ssl.enabled.protocols'],
  ['PEER_DID_NOT_RETURN_A_CERTIFICATE', 'the client has sent no certificate, but ssl.client.auth is required'],
  ['ALERT_UNKNOWN_CA', untrusted],
  ['ALERT_CERTIFICATE_UNKNOWN', untrusted],
  ['ALERT_BAD_CERTIFICATE', untrusted],
  ['ECONNRESET', `the client has closed the connection, because it has stopped or timed out, or because ${untrusted}`],
];

/** Returns an explanation, or the error's own message if there is none. */
export function meaningOfHandshakeFailure({ code = '', reason, message }: HandshakeError): string {
  return meanings.find(([part]) => code.includes(part))?.[1] ?? reason ?? message;
}
