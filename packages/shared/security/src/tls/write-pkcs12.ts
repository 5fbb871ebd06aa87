/**
 * Writes PKCS #12 stores that Java and OpenSSL read: the key is encrypted with AES-256, and the store is signed with
 * HMAC-SHA-256. Source: RFC 7292.
 */
import { Buffer } from 'node:buffer';
import type { KeyObject, X509Certificate } from 'node:crypto';
import { crypto } from '@skarab/base';
import { explicit, NULL, objectId, octets, sequence, setOf } from '../core/der/pki-values.ts';
import { encodeDer, encodeInteger } from '../core/der/writer.ts';
import { CERTIFICATE_BAG, DATA, ENCRYPTED_KEY_BAG, FRIENDLY_NAME, LOCAL_KEY_ID, TRUSTED_KEY_USAGE } from './pkcs12.ts';
import { computeMac, utf16PasswordOf } from './store-encryption.ts';

export interface Pkcs12Contents {
  readonly key?: { readonly alias: string; readonly privateKey: KeyObject; readonly chain: readonly X509Certificate[] };
  /** The trusted certificates, by alias. */
  readonly trusted?: ReadonlyMap<string, X509Certificate>;
}

/** The number of key derivation iterations, which is OpenSSL's default. */
const ITERATIONS = 2048;

const attribute = (id: string, value: Uint8Array): Uint8Array => sequence(objectId(id), setOf(value));
const named = (alias: string): Uint8Array => attribute(FRIENDLY_NAME, encodeDer(0x1e, utf16PasswordOf(alias)));
const data = (content: Uint8Array): Uint8Array => sequence(objectId(DATA), explicit(0, octets(content)));

function bag(type: string, value: Uint8Array, attributes: readonly Uint8Array[]): Uint8Array {
  return sequence(objectId(type), explicit(0, value), setOf(...attributes.toSorted(Buffer.compare)));
}

function certificateBag({ raw }: X509Certificate, attributes: readonly Uint8Array[]): Uint8Array {
  return bag(CERTIFICATE_BAG, sequence(objectId('1.2.840.113549.1.9.22.1'), explicit(0, octets(raw))), attributes);
}

export function writePkcs12({ key, trusted = new Map() }: Pkcs12Contents, password: string): Buffer {
  const anyUse = attribute(TRUSTED_KEY_USAGE, objectId('2.5.29.37.0'));
  const bags = [...trusted].map(([alias, certificate]) => certificateBag(certificate, [named(alias), anyUse]));

  if (key !== undefined) {
    const own = [named(key.alias), attribute(LOCAL_KEY_ID, octets(Buffer.from([1])))];
    const encrypted = key.privateKey.export({
      type: 'pkcs8',
      format: 'der',
      cipher: 'aes-256-cbc',
      passphrase: password,
    });
    bags.push(
      bag(ENCRYPTED_KEY_BAG, encrypted, own),
      ...key.chain.map((one, index) => certificateBag(one, index === 0 ? own : [])),
    );
  }

  const content = sequence(data(sequence(...bags)));
  const salt = crypto().randomBytes(16);
  const mac = computeMac(Buffer.from(content), password, {
    digest: 'sha256',
    salt,
    iterations: ITERATIONS,
    length: 32,
  });
  const digestInfo = sequence(sequence(objectId('2.16.840.1.101.3.4.2.1'), NULL), octets(mac));
  return Buffer.from(
    sequence(encodeInteger(3), data(content), sequence(digestInfo, octets(salt), encodeInteger(ITERATIONS))),
  );
}
