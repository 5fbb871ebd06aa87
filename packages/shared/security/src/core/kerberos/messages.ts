/** Structures that several Kerberos messages share (RFC 4120, section 5). */
import { Buffer } from 'node:buffer';
import { DerTag, type DerValue, readInteger, readUntrustedDer } from '../der/reader.ts';
import { encodeDer, encodeInteger } from '../der/writer.ts';
import { encodeFields, encodeText, readFields, requiredField, textOf } from './asn1-types.ts';
import type { KerberosKey } from './encryption.ts';

/** The ASN.1 application tag of each message type. */
export const Application = {
  TICKET: 1,
  AUTHENTICATOR: 2,
  TICKET_PART: 3,
  AS_REQUEST: 10,
  AS_RESPONSE: 11,
  TGS_REQUEST: 12,
  TGS_RESPONSE: 13,
  AP_REQUEST: 14,
  AP_RESPONSE: 15,
  AS_RESPONSE_PART: 25,
  AP_RESPONSE_PART: 27,
  ERROR: 30,
} as const;

/** The key usage numbers (RFC 4120, section 7.5.1). */
export const KeyUsage = {
  AS_TIMESTAMP: 1,
  TICKET: 2,
  AS_RESPONSE: 3,
  TGS_CHECKSUM: 6,
  TGS_AUTHENTICATOR: 7,
  TGS_RESPONSE: 8,
  AUTHENTICATOR: 11,
  AP_RESPONSE: 12,
} as const;

const NameType = { PRINCIPAL: 1, SERVICE_INSTANCE: 2, SERVICE_HOST: 3 } as const;

export const PROTOCOL_VERSION = 5;

interface EncryptedData {
  readonly type: number;
  /** The version of the key. */
  readonly version: number | undefined;
  readonly bytes: Uint8Array;
}

export function readEncrypted(value: DerValue): EncryptedData {
  const fields = readFields(encoded(value));
  const version = fields.get(1);
  return {
    type: readInteger(requiredField(fields, 0)),
    version: version === undefined ? undefined : readInteger(version),
    bytes: requiredField(fields, 2).content,
  };
}

export function encodeEncrypted(type: number, bytes: Uint8Array): Uint8Array {
  return encodeFields({ 0: encodeInteger(type), 2: encodeDer(DerTag.OCTET_STRING, bytes) });
}

export function readKey(value: DerValue): KerberosKey {
  const fields = readFields(encoded(value));
  return { type: readInteger(requiredField(fields, 0)), value: requiredField(fields, 1).content };
}

/** Returns `kafka/host` for a PrincipalName. */
export function readName(value: DerValue): string {
  const names = requiredField(readFields(encoded(value)), 1);
  return readUntrustedDer(names.content).map(textOf).join('/');
}

/** Encodes a name such as `kafka/host` as a PrincipalName. */
export function encodeName(name: string): Uint8Array {
  const components = name.split('/');
  const serviceType = components[0] === 'krbtgt' ? NameType.SERVICE_INSTANCE : NameType.SERVICE_HOST;
  const type = components.length === 1 ? NameType.PRINCIPAL : serviceType;
  return encodeFields({ 0: encodeInteger(type), 1: encodeDer(DerTag.SEQUENCE, ...components.map(encodeText)) });
}

export function encodeMessage(application: number, fields: Parameters<typeof encodeFields>[0]): Uint8Array {
  return encodeDer(DerTag.APPLICATION + application, encodeFields(fields));
}

/** Encodes a 32-bit KerberosFlags value. */
export function encodeFlags(flags: number): Uint8Array {
  const bytes = Buffer.alloc(5);
  bytes.writeUInt32BE(flags, 1);
  return encodeDer(DerTag.BIT_STRING, bytes);
}

export function encoded({ tag, content }: DerValue): Uint8Array {
  return encodeDer(tag, content);
}
