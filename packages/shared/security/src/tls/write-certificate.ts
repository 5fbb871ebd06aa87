/** Issues X.509 certificates, because node:crypto can read certificates but cannot create them. Source: RFC 5280. */
import { Buffer } from 'node:buffer';
import type { KeyObject, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { crypto } from '@skarab/base';
import { explicit, NULL, objectId, octets, sequence, setOf } from '../core/der/pki-values.ts';
import { DerTag, readDer, readElements, readObjectId, readOctets } from '../core/der/reader.ts';
import { encodeDer, encodeInteger } from '../core/der/writer.ts';
import { parseCertificate } from './certificate-store.ts';

export interface CertificateRequest {
  /** The subject's name, or a certificate whose subject is copied byte for byte. */
  readonly subject: { readonly commonName: string; readonly organization?: string | undefined } | X509Certificate;
  readonly publicKey: KeyObject;
  /** The DNS names and IP addresses at which clients reach the subject. */
  readonly hosts?: readonly string[] | undefined;
  readonly isCa?: boolean | undefined;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** 16 random bytes. */
  readonly serial: Uint8Array;
}

/**
 * The issuer of a certificate, with its RSA or EC signing key. If the issuer has no certificate of its own, the new
 * certificate is self-signed.
 */
export interface Issuer {
  readonly key: KeyObject;
  readonly certificate?: X509Certificate | undefined;
}

const KEY_ID = '2.5.29.14';
const SERVER_AUTH = '1.3.6.1.5.5.7.3.1';
const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';
const TRUE = encodeDer(0x01, Buffer.from([0xff]));
const bits = (unused: number, content: Uint8Array): Uint8Array => encodeDer(0x03, Buffer.from([unused]), content);

/**
 * A certificate that is not for a CA can authenticate a client. With `hosts`, it can also authenticate a server.
 *
 * @throws TypeError if the issuer's key is neither an RSA nor an EC key.
 */
export function writeCertificate(request: CertificateRequest, issuer: Issuer): X509Certificate {
  const type = issuer.key.asymmetricKeyType;
  if (type !== 'rsa' && type !== 'ec') throw new TypeError(`cannot sign with a key of the type ${type}; use RSA or EC`);

  const { subject, publicKey, hosts = [], isCa = false } = request;
  const algorithm =
    type === 'ec' ? sequence(objectId('1.2.840.10045.4.3.2')) : sequence(objectId('1.2.840.113549.1.1.11'), NULL);
  const keyInfo = publicKey.export({ type: 'spki', format: 'der' });
  const keyId = ('raw' in subject ? keyIdOf(subject) : undefined) ?? crypto().hash('sha1', keyInfo, 'buffer');
  const issuerKeyId = issuer.certificate === undefined ? keyId : keyIdOf(issuer.certificate);

  const extensions = [
    extension('2.5.29.19', isCa ? sequence(TRUE) : sequence(), TRUE),
    // The keyUsage extension: digitalSignature, plus keyCertSign and cRLSign for a CA, or keyEncipherment otherwise.
    extension('2.5.29.15', isCa ? bits(1, Buffer.from([0x86])) : bits(5, Buffer.from([0xa0])), TRUE),
    ...(isCa
      ? []
      : [
          extension('2.5.29.37', sequence(...(hosts.length > 0 ? [objectId(SERVER_AUTH)] : []), objectId(CLIENT_AUTH))),
        ]),
    extension(KEY_ID, octets(keyId)),
    ...(issuerKeyId === undefined ? [] : [extension('2.5.29.35', sequence(encodeDer(0x80, issuerKeyId)))]),
    ...(hosts.length === 0 ? [] : [extension('2.5.29.17', sequence(...hosts.map(alternativeName)))]),
  ];

  const content = sequence(
    explicit(0, encodeInteger(2)),
    encodeDer(DerTag.INTEGER, Buffer.from([1]), request.serial),
    algorithm,
    nameOf(issuer.certificate ?? subject),
    sequence(time(request.notBeforeMs), time(request.notAfterMs)),
    nameOf(subject),
    keyInfo,
    explicit(3, sequence(...extensions)),
  );

  return parseCertificate(
    Buffer.from(sequence(content, algorithm, bits(0, crypto().sign('sha256', content, issuer.key)))),
  );
}

function extension(id: string, value: Uint8Array, ...critical: readonly Uint8Array[]): Uint8Array {
  return sequence(objectId(id), ...critical, octets(value));
}

/** Returns the fields of a certificate's signed part (TBSCertificate), starting with the serial number. */
function fieldsOf({ raw }: X509Certificate) {
  const fields = readElements(readElements(readDer(raw))[0]);
  return fields[0]?.tag === DerTag.INTEGER ? fields : fields.slice(1);
}

function keyIdOf(certificate: X509Certificate): Buffer | undefined {
  const extensions = fieldsOf(certificate).find((field) => field?.tag === 0xa3);
  const found =
    extensions &&
    readElements(readElements(extensions)[0])
      .map(readElements)
      .find(([id]) => readObjectId(id) === KEY_ID);
  return found && readOctets(readDer(readOctets(found.at(-1))));
}

function nameOf(subject: CertificateRequest['subject']): Uint8Array {
  if ('raw' in subject) return fieldsOf(subject)[4]!.bytes;
  const part = (id: string, text: string) =>
    setOf(sequence(objectId(id), encodeDer(DerTag.UTF8_STRING, Buffer.from(text))));
  return sequence(
    ...(subject.organization ? [part('2.5.4.10', subject.organization)] : []),
    part('2.5.4.3', subject.commonName),
  );
}

function alternativeName(host: string): Uint8Array {
  const address = host.replace(/^\[(.*)\]$/, '$1');
  if (isIP(address) === 0) return encodeDer(0x82, Buffer.from(host));
  if (isIP(address) === 4) return encodeDer(0x87, Buffer.from(address.split('.').map(Number)));
  const [head = [], tail = []] = new URL(`http://[${address}]`).hostname
    .slice(1, -1)
    .split('::')
    .map((half) => half.split(':').filter(Boolean));
  const groups = [...head, ...Array<string>(8 - head.length - tail.length).fill('0'), ...tail];
  return encodeDer(0x87, Buffer.from(groups.map((group) => group.padStart(4, '0')).join(''), 'hex'));
}

/** Encodes a time as UTCTime, with a two-digit year, until 2049, and as GeneralizedTime after that. */
function time(timeMs: number): Uint8Array {
  const digits = new Date(timeMs).toISOString().replace(/[-:T]|\.\d+/g, '');
  return digits < '2050' ? encodeDer(0x17, Buffer.from(digits.slice(2))) : encodeDer(0x18, Buffer.from(digits));
}
