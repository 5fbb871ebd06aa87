/** Creates X.509 certificates for TLS tests: a CA, and the certificates that it signs. All keys use the curve P-256. */

import { Buffer } from 'node:buffer';
import { generateKeyPairSync, type KeyObject, randomBytes, sign, X509Certificate } from 'node:crypto';
import { isIPv4 } from 'node:net';
import { encodeDer } from '@skarab/security';

/** A certificate and its key as PEM. */
export interface Identity {
  readonly cert: string;
  readonly key: string;
}

const VALIDITY_MS = 24 * 60 * 60 * 1000;
const ECDSA_WITH_SHA256 = Buffer.from('300a06082a8648ce3d040302', 'hex');
const COMMON_NAME = Buffer.from('0603550403', 'hex');
const SUBJECT_ALTERNATIVE_NAME = Buffer.from('0603551d11', 'hex');
/** The extension basicConstraints with CA:TRUE. */
const CA_CONSTRAINT = Buffer.from('300f0603551d130101ff040530030101ff', 'hex');
/** The extension extKeyUsage with serverAuth alone. */
const SERVER_ONLY = Buffer.from('30130603551d25040c300a06082b06010505070301', 'hex');

/** Signs certificates. */
export class CertificateAuthority {
  readonly cert: string;
  readonly #name: string;
  readonly #key: KeyObject;

  constructor(name: string) {
    const { publicKey, privateKey } = newKeys();
    this.#name = name;
    this.#key = privateKey;
    this.cert = this.#certify(name, publicKey, VALIDITY_MS, CA_CONSTRAINT);
  }

  /**
   * Returns a new certificate with the subject `CN=name`, which is valid for `validMs` from now. A negative `validMs`
   * gives an expired certificate. `hosts` are the names and IPv4 addresses that clients may connect to.
   */
  issue(name: string, hosts: readonly string[] = [], validMs = VALIDITY_MS): Identity {
    return this.#issue(name, validMs, hosts.length === 0 ? [] : [alternativeNames(hosts)]);
  }

  /** Like `issue`, for a certificate that clients cannot authenticate with. */
  issueForServer(name: string, hosts: readonly string[]): Identity {
    return this.#issue(name, VALIDITY_MS, [alternativeNames(hosts), SERVER_ONLY]);
  }

  #issue(name: string, validMs: number, extensions: readonly Uint8Array[]): Identity {
    const { publicKey, privateKey } = newKeys();
    return {
      cert: this.#certify(name, publicKey, validMs, ...extensions),
      key: privateKey.export({ type: 'pkcs8', format: 'pem' }) as string,
    };
  }

  #certify(subject: string, publicKey: KeyObject, validMs: number, ...extensions: Uint8Array[]): string {
    const nowMs = Date.now();
    const content = sequence(
      encodeDer(0xa0, encodeDer(0x02, Buffer.from([2]))),
      encodeDer(0x02, Buffer.concat([Buffer.from([1]), randomBytes(8)])),
      ECDSA_WITH_SHA256,
      commonName(this.#name),
      sequence(utcTime(nowMs - VALIDITY_MS), utcTime(nowMs + validMs)),
      commonName(subject),
      publicKey.export({ type: 'spki', format: 'der' }),
      ...(extensions.length > 0 ? [encodeDer(0xa3, sequence(...extensions))] : []),
    );
    const signature = encodeDer(0x03, Buffer.from([0]), sign('sha256', content, this.#key));
    return new X509Certificate(sequence(content, ECDSA_WITH_SHA256, signature)).toString();
  }
}

function newKeys(): { publicKey: KeyObject; privateKey: KeyObject } {
  return generateKeyPairSync('ec', { namedCurve: 'P-256' });
}

function sequence(...content: readonly Uint8Array[]): Uint8Array {
  return encodeDer(0x30, ...content);
}

function commonName(name: string): Uint8Array {
  return sequence(encodeDer(0x31, sequence(COMMON_NAME, encodeDer(0x0c, Buffer.from(name)))));
}

/** The extension subjectAltName. */
function alternativeNames(hosts: readonly string[]): Uint8Array {
  const names = hosts.map((host) =>
    isIPv4(host) ? encodeDer(0x87, Buffer.from(host.split('.').map(Number))) : encodeDer(0x82, Buffer.from(host)),
  );
  return sequence(SUBJECT_ALTERNATIVE_NAME, encodeDer(0x04, sequence(...names)));
}

/** Encodes a time as UTCTime: `YYMMDDhhmmssZ`. */
function utcTime(timeMs: number): Uint8Array {
  const digits = new Date(timeMs).toISOString().replace(/[-:T]/g, '').slice(2, 14);
  return encodeDer(0x17, Buffer.from(`${digits}Z`));
}
