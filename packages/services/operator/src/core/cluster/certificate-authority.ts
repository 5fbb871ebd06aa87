/**
 * The stored state of a cluster CA or clients CA.
 *
 * The CA's key is replaced in three steps. Each step is one write of this value:
 *
 * 1. The `next` signer is added, and all nodes learn to trust it.
 * 2. The `next` signer becomes the `current` signer.
 * 3. The `old` certificate is dropped.
 */

export interface Certificate {
  /** The certificate. That of a CA which a user has provided may be followed by its issuers. */
  readonly pem: string;
  readonly notAfterMs: number;
}

export interface Signer extends Certificate {
  /** The private key, as PEM. */
  readonly key: string;
  /** The certificates, such as intermediate CAs, that are appended to each certificate that this signer issues. */
  readonly chain: readonly Certificate[];
}

export interface CertificateAuthority {
  readonly current: Signer;
  readonly next?: Signer | undefined;
  readonly old: readonly (Certificate & { readonly replacedMs: number })[];
  /** The values of Strimzi's annotations `ca-cert-generation` and `ca-key-generation`, which some tools watch. */
  readonly certificateGeneration: number;
  readonly keyGeneration: number;
  /**
   * The force-renew or force-replace annotation that the operator has acted on but not yet removed. It is stored here
   * so that it does not take effect twice.
   */
  readonly forcedBy?: string | undefined;
}

/** The key under which the CA's state Secret holds this value as JSON. */
export const CA_STATE_KEY = 'ca-state.json';

const signersOf = ({ current, next, old }: CertificateAuthority): Certificate[] => [
  current,
  ...(next ? [next] : []),
  ...old,
];

/**
 * Returns the CA certificates that nodes and the operator trust, as concatenated PEM. It leaves out the CAs above an
 * intermediate CA: trusting the root would admit the certificates of all its other intermediate CAs.
 */
export const issuersOf = (ca: CertificateAuthority): string =>
  signersOf(ca)
    .map(({ pem }) => pem.split(/(?=-----BEGIN)/)[0])
    .join('');

/** Returns the CA certificates for clients, with their chains, as concatenated PEM. The current one comes first. */
export const trustBundleOf = (ca: CertificateAuthority): string =>
  signersOf(ca)
    .map(({ pem }) => pem)
    .join('');
