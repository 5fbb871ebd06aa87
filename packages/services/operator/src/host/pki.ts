/** Generates keys, certificates and PKCS #12 stores. Keys and certificates are passed as PEM strings. */
import { createPrivateKey, createPublicKey, generateKeyPair, generateKeyPairSync, X509Certificate } from 'node:crypto';
import { promisify } from 'node:util';
import type { Clock, Random } from '@skarab/base';
import { certificatesIn, writeCertificate, writePkcs12 } from '@skarab/security';
import type { Certificate, Signer } from '../core/cluster/certificate-authority.ts';

export interface Identity {
  readonly key: string;
  /** The certificate, followed by the chain of its signer. */
  readonly chain: string;
  readonly serial: string;
  readonly notAfterMs: number;
}

export interface IdentityRequest {
  readonly commonName: string;
  readonly organization?: string;
  readonly hosts?: readonly string[];
  readonly validityMs: number;
  /** An existing private key to certify. By default, a new key is generated. */
  readonly key?: string | undefined;
}

/** Certificates are backdated by this much, to allow for clock skew between hosts. */
const SKEW_MS = 600_000;
/**
 * The maximum number of cross-signed certificates in a chain. Each CA key replacement adds such a certificate, which
 * stays in the chain until the replaced CA expires.
 */
const MAX_CROSS_CERTIFICATES = 3;

const certificateOf = (parsed: X509Certificate): Certificate => ({
  pem: parsed.toString(),
  notAfterMs: parsed.validToDate.getTime(),
});

/**
 * Builds a signer from a PEM private key and PEM certificates. Returns undefined if they are invalid, or no certificate
 * matches the key.
 */
export function parseSigner(key: string | undefined, certificates: string | undefined): Signer | undefined {
  if (key === undefined || certificates === undefined) return undefined;
  try {
    const all = certificatesIn(certificates);
    const own = all.find((one) => one.checkPrivateKey(createPrivateKey(key)));
    const ordered = own === undefined ? [] : [own, ...all.filter((one) => one !== own)];
    const chain = ordered.filter((one) => !one.checkIssued(one));
    return (
      own && {
        ...certificateOf(own),
        pem: ordered.join(''),
        key,
        chain: chain.map(certificateOf),
      }
    );
  } catch {
    return undefined;
  }
}

export class Pki {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #keyType: 'rsa' | 'ec';

  /**
   * Keys are RSA by default, as with Strimzi, because users' cipher suite lists often allow nothing else. Tests use EC
   * keys, which are faster to generate.
   */
  constructor(clock: Clock, random: Random, keyType: 'rsa' | 'ec' = 'rsa') {
    this.#clock = clock;
    this.#random = random;
    this.#keyType = keyType;
  }

  /** Returns 32 random letters and digits. */
  password(): string {
    return Buffer.from(this.#random.bytes(48)).toString('base64').replace(/\W/g, '').slice(0, 32);
  }

  async issue(
    signer: Signer,
    { commonName, organization, hosts, validityMs, key: given }: IdentityRequest,
  ): Promise<Identity> {
    const key = given ?? (await this.#newKey(2048));
    const request = {
      ...this.#validity(validityMs),
      subject: { commonName, organization },
      publicKey: createPublicKey(key),
      hosts,
    };
    const certificate = writeCertificate(request, {
      key: createPrivateKey(signer.key),
      certificate: new X509Certificate(signer.pem),
    });
    const { pem, notAfterMs } = certificateOf(certificate);

    return {
      key,
      chain: [pem, ...signer.chain.map((one) => one.pem)].join(''),
      serial: certificate.serialNumber,
      notAfterMs,
    };
  }

  /**
   * Generates a self-signed CA. If `previous` is given, the previous CA cross-signs the new one. Clients that trust
   * only the previous CA then keep working.
   */
  async newSigner(
    subject: { commonName: string; organization: string },
    validityMs: number,
    previous?: Signer,
  ): Promise<Signer> {
    const key = await this.#newKey(3072);
    const request = { subject, publicKey: createPublicKey(key), isCa: true };
    const own = certificateOf(
      writeCertificate({ ...request, ...this.#validity(validityMs) }, { key: createPrivateKey(key) }),
    );
    if (previous === undefined) return { ...own, key, chain: [] };

    const issuer = { key: createPrivateKey(previous.key), certificate: new X509Certificate(previous.pem) };
    const crossCertificate = writeCertificate(
      { ...request, ...this.#validity(previous.notAfterMs - this.#clock.nowMs()) },
      issuer,
    );
    return {
      ...own,
      key,
      chain: [certificateOf(crossCertificate), ...previous.chain].slice(0, MAX_CROSS_CERTIFICATES),
    };
  }

  /** Returns the signer with a new self-signed certificate for the same subject and key. */
  renew(signer: Signer, validityMs: number): Signer {
    const subject = new X509Certificate(signer.pem);
    const request = { ...this.#validity(validityMs), subject, publicKey: subject.publicKey, isCa: true };
    return { ...signer, ...certificateOf(writeCertificate(request, { key: createPrivateKey(signer.key) })) };
  }

  /** Returns a PKCS #12 store for Java's `ssl.truststore.location`. */
  trustStore(certificates: string, password: string): Buffer {
    return writePkcs12(
      {
        trusted: new Map(
          certificatesIn(certificates).map((one, index) => [index === 0 ? 'ca.crt' : `ca-${index}.crt`, one]),
        ),
      },
      password,
    );
  }

  /** Returns a PKCS #12 store for Java's `ssl.keystore.location`. */
  keyStore(alias: string, { key, chain }: Pick<Identity, 'key' | 'chain'>, password: string): Buffer {
    return writePkcs12({ key: { alias, privateKey: createPrivateKey(key), chain: certificatesIn(chain) } }, password);
  }

  #validity(validityMs: number) {
    const nowMs = this.#clock.nowMs();
    return { notBeforeMs: nowMs - SKEW_MS, notAfterMs: nowMs + validityMs, serial: this.#random.bytes(16) };
  }

  async #newKey(modulusLength: number): Promise<string> {
    const { privateKey } =
      this.#keyType === 'rsa'
        ? await promisify(generateKeyPair)('rsa', { modulusLength })
        : generateKeyPairSync('ec', { namedCurve: 'P-256' });
    return privateKey.export({ type: 'pkcs8', format: 'pem' }) as string;
  }
}
