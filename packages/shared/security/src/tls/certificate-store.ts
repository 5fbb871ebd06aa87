/**
 * The contents of a key store or trust store, whatever its format: JKS, PKCS #12 or PEM.
 */
import type { Buffer } from 'node:buffer';
import type { KeyObject, X509Certificate } from 'node:crypto';
import { crypto } from '@skarab/base';

/**
 * A private key with its certificate chain. The key's own certificate comes first, followed by the certificates of its
 * issuers.
 */
export interface KeyEntry {
  readonly alias: string;
  /**
   * Decrypts the key on demand, so that a trust store can be read without the key password.
   *
   * @throws StorePasswordError
   * @throws CorruptDataError
   */
  readonly privateKey: () => KeyObject;
  readonly chain: readonly X509Certificate[];
}

export interface CertificateStore {
  readonly keys: readonly KeyEntry[];
  /** The certificates that the store declares as trusted. */
  readonly trusted: readonly X509Certificate[];
}

/**
 * Returns the certificates to trust. As in Java, these include the certificates of the store's private keys, but not
 * their issuers.
 */
export function trustedCertificates({ keys, trusted }: CertificateStore): X509Certificate[] {
  return [...trusted, ...keys.flatMap(({ chain }) => chain.slice(0, 1))];
}

/** Returns true if any certificate in the chain is trusted, or is signed by a trusted certificate. */
export function isTrustedChain(chain: readonly X509Certificate[], trusted: readonly X509Certificate[]): boolean {
  return chain.some((certificate) =>
    trusted.some(
      (anchor) =>
        anchor.raw.equals(certificate.raw) || (certificate.checkIssued(anchor) && certificate.verify(anchor.publicKey)),
    ),
  );
}

export function parseCertificate(der: Buffer): X509Certificate {
  return new (crypto().X509Certificate)(der);
}

/** Parses a DER-encoded PKCS #8 PrivateKeyInfo. */
export function parsePrivateKey(pkcs8: Buffer): KeyObject {
  return crypto().createPrivateKey({ key: pkcs8, format: 'der', type: 'pkcs8' });
}
