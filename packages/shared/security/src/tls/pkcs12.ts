/**
 * Reads PKCS #12 stores as Java does. A key's certificate chain is built by matching issuer names, and a certificate is
 * trusted only if it has Java's trust attribute.
 *
 * Source: RFC 7292, sun.security.pkcs12.PKCS12KeyStore.
 */
import { Buffer } from 'node:buffer';
import type { X509Certificate } from 'node:crypto';
import { CorruptDataError } from '@skarab/base';
import { type DerValue, readDer, readElements, readObjectId, readOctets } from '../core/der/reader.ts';
import { type CertificateStore, parseCertificate, parsePrivateKey } from './certificate-store.ts';
import { checkMac, decryptWithPassword, StorePasswordError } from './store-encryption.ts';

export const DATA = '1.2.840.113549.1.7.1';
const ENCRYPTED_DATA = '1.2.840.113549.1.7.6';
const KEY_BAG = '1.2.840.113549.1.12.10.1.1';
export const ENCRYPTED_KEY_BAG = '1.2.840.113549.1.12.10.1.2';
export const CERTIFICATE_BAG = '1.2.840.113549.1.12.10.1.3';
const NESTED_BAGS = '1.2.840.113549.1.12.10.1.6';
export const LOCAL_KEY_ID = '1.2.840.113549.1.9.21';
export const FRIENDLY_NAME = '1.2.840.113549.1.9.20';
/** The attribute with which Java marks a certificate as trusted. `openssl pkcs12` sets it only with `-jdktrust`. */
export const TRUSTED_KEY_USAGE = '2.16.840.1.113894.746875.1.1';

interface Bag {
  readonly type: string;
  readonly value: DerValue;
  /** The first value of each attribute, keyed by the attribute's object identifier. */
  readonly attributes: ReadonlyMap<string, DerValue | undefined>;
}

/**
 * @throws StorePasswordError
 * @throws CorruptDataError
 */
export function readPkcs12(
  bytes: Buffer,
  password: string | undefined,
  keyPassword: string | undefined,
): CertificateStore {
  const [, authenticated, macData] = readElements(readDer(bytes));
  const content = readOctets(contentOf(authenticated).content);
  if (macData !== undefined && password !== undefined) checkMac(macData, content, password);

  const bags = readElements(readDer(content)).flatMap((part) => bagsOf(part, password));
  const certificates = bags
    .filter(({ type }) => type === CERTIFICATE_BAG)
    .map(({ value, attributes }) => ({
      certificate: parseCertificate(readOctets(firstOf(readElements(value)[1]))),
      keyId: attributes.get(LOCAL_KEY_ID)?.content,
      isTrusted: attributes.has(TRUSTED_KEY_USAGE),
    }));
  const known = certificates.map(({ certificate }) => certificate);

  const keys = bags
    .filter(({ type }) => type === KEY_BAG || type === ENCRYPTED_KEY_BAG)
    .map(({ type, value, attributes }, index) => {
      const keyId = attributes.get(LOCAL_KEY_ID)?.content;
      const own = certificates.find((one) => keyId !== undefined && one.keyId?.equals(keyId));
      return {
        // As in Java, an entry without a name gets a number as its alias.
        alias: nameOf(attributes.get(FRIENDLY_NAME)) || String(index + 1),
        privateKey: () => parsePrivateKey(type === KEY_BAG ? value.bytes : decryptKey(value, keyPassword)),
        chain: own === undefined ? [] : chainOf(own.certificate, known),
      };
    });
  return { keys, trusted: certificates.flatMap(({ certificate, isTrusted }) => (isTrusted ? [certificate] : [])) };
}

function bagsOf(part: DerValue | undefined, password: string | undefined): Bag[] {
  const { type, content } = contentOf(part);
  if (type === DATA) return readBags(readOctets(content));
  if (type !== ENCRYPTED_DATA) throw new CorruptDataError(`unsupported content ${type} in a PKCS #12 store`);
  if (password === undefined) throw new StorePasswordError();
  const [, algorithm, encrypted] = readElements(readElements(content)[1]);
  return readBags(decryptWithPassword(algorithm, readOctets(encrypted), password));
}

function readBags(safeContents: Buffer): Bag[] {
  return readElements(readDer(safeContents)).flatMap((bag) => {
    const [type, value, attributes] = readElements(bag);
    const id = readObjectId(type);
    const inner = firstOf(value);
    if (inner === undefined) throw new CorruptDataError('empty entry in a PKCS #12 store');
    if (id === NESTED_BAGS) return readBags(inner.bytes);
    const named = readElements(attributes).map((attribute): [string, DerValue | undefined] => {
      const [name, values] = readElements(attribute);
      return [readObjectId(name), firstOf(values)];
    });
    return [{ type: id, value: inner, attributes: new Map(named) }];
  });
}

function contentOf(info: DerValue | undefined): { type: string; content: DerValue | undefined } {
  const [type, content] = readElements(info);
  return { type: readObjectId(type), content: firstOf(content) };
}

function firstOf(value: DerValue | undefined): DerValue | undefined {
  return readElements(value)[0];
}

function decryptKey(value: DerValue, password: string | undefined): Buffer {
  if (password === undefined) throw new StorePasswordError();
  const [algorithm, encrypted] = readElements(value);
  return decryptWithPassword(algorithm, readOctets(encrypted), password);
}

/** Returns the certificate followed by its chain of issuers, as far as the store has their certificates. */
function chainOf(own: X509Certificate, known: readonly X509Certificate[]): X509Certificate[] {
  const chain = [own];
  for (;;) {
    const last = chain.at(-1)!;
    const issuer = known.find((one) => !chain.includes(one) && last.checkIssued(one));
    if (issuer === undefined || last.checkIssued(last)) return chain;
    chain.push(issuer);
  }
}

/** A friendly name is UTF-16, big-endian. */
function nameOf(name: DerValue | undefined): string {
  return name === undefined ? '' : Buffer.from(name.content).swap16().toString('utf16le');
}
