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

/** Returns the CA certificates that peers must trust, as concatenated PEM. The current one comes first. */
export const trustBundleOf = ({ current, next, old }: CertificateAuthority): string =>
  [current, ...(next ? [next] : []), ...old].map(({ pem }) => pem).join('');
