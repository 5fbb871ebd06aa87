/**
 * Builds TLS options for a database connection. It accepts the same `sslmode` values and file formats as PostgreSQL's
 * JDBC driver.
 */
import type { ConnectionOptions } from 'node:tls';
import { crypto } from '@skarab/base';
import { readNamedFile } from '@skarab/config';

export const SSL_MODES = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'] as const;

export interface TlsOptions {
  readonly mode: (typeof SSL_MODES)[number];
  /** The path of the trusted CA certificates, in PEM or DER. Default: Node's built-in CAs. */
  readonly rootCertificate?: string | null;
  /** The path of the client's certificate, in PEM or DER. */
  readonly certificate?: string | null;
  /**
   * The path of the client's private key. The file is PEM or PKCS #8, or a PKCS #12 file (`.p12`, `.pfx`) that also
   * contains the certificate.
   */
  readonly key?: string | null;
  readonly keyPassword?: string | null;
}

/**
 * Returns the TLS options to try, in order. `false` stands for a plaintext connection.
 *
 * @throws the errors of reading the files.
 */
export function tlsAttempts(tls: TlsOptions): (ConnectionOptions | false)[] {
  if (tls.mode === 'disable') return [false];
  const verifies = tls.mode.startsWith('verify');
  const secure: ConnectionOptions = {
    rejectUnauthorized: verifies,
    ...(tls.mode === 'verify-ca' && { checkServerIdentity: () => undefined }),
    ...(verifies && tls.rootCertificate && { ca: readCertificates(tls.rootCertificate) }),
    ...(tls.certificate && { cert: readCertificates(tls.certificate) }),
    ...(tls.key && readKey(tls.key, tls.keyPassword ?? '')),
  };
  if (tls.mode === 'allow') return [false, secure];
  return tls.mode === 'prefer' ? [secure, false] : [secure];
}

const isPem = (bytes: Buffer): boolean => bytes.includes('-----BEGIN');

function readCertificates(path: string): string {
  const bytes = readNamedFile(path);
  return isPem(bytes) ? bytes.toString() : new (crypto().X509Certificate)(bytes).toString();
}

function readKey(path: string, passphrase: string): ConnectionOptions {
  const key = readNamedFile(path);
  if (/\.(p12|pfx)$/.test(path)) return { pfx: key, passphrase };
  if (isPem(key)) return { key, passphrase };
  const parsed = crypto().createPrivateKey({ key, format: 'der', type: 'pkcs8', passphrase });
  return { key: parsed.export({ format: 'pem', type: 'pkcs8' }) };
}
