/**
 * Encodes and decodes the GSS-API tokens of Kerberos. There are two kinds: tokens that establish a context (RFC 4121,
 * section 4.1), and wrapped messages without confidentiality (section 4.2.6.2).
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError, crypto } from '@skarab/base';
import { DerTag, readUntrustedDer } from '../der/reader.ts';
import { encodeDer } from '../der/writer.ts';
import { checksum, type KerberosKey } from './encryption.ts';

/** The object identifier of the Kerberos mechanism, 1.2.840.113554.1.2.2. */
const KERBEROS = encodeDer(DerTag.OBJECT_ID, Buffer.from('2a864886f712010202', 'hex'));
const WRAP = 0x0504;
const HEADER_BYTES = 16;
const NO_CHECKSUM = Buffer.alloc(4);

export const ContextToken = { REQUEST: 0x0100, RESPONSE: 0x0200 } as const;

/** The key usages of wrapped messages, by sender. */
const Usage = { ACCEPTOR: 22, INITIATOR: 24 } as const;
const Flag = { SENT_BY_ACCEPTOR: 1, SEALED: 2, ACCEPTOR_KEY: 4 } as const;

export function contextToken(id: number, message: Uint8Array): Uint8Array {
  return encodeDer(DerTag.APPLICATION, KERBEROS, Buffer.of(id >> 8, id & 0xff), message);
}

/**
 * Returns the message in a context token.
 *
 * @throws CorruptDataError for a token of another kind or mechanism.
 */
export function readContextToken(id: number, token: Uint8Array): Uint8Array {
  const [outer] = readUntrustedDer(token);
  const content = Buffer.from(outer?.content ?? []);
  const start = KERBEROS.length;
  if (outer?.tag !== DerTag.APPLICATION || !content.subarray(0, start).equals(KERBEROS))
    throw new CorruptDataError('no token of Kerberos');
  if (content.readUInt16BE(start) !== id) throw new CorruptDataError('unexpected token of Kerberos');
  return content.subarray(start + 2);
}

/** The settings for wrapping messages in one direction of a security context. */
export interface WrapSettings {
  readonly key: KerberosKey;
  readonly sentBy: 'acceptor' | 'initiator';
  /** Whether the key is a subkey that the acceptor (the server) has chosen. */
  readonly hasAcceptorKey?: boolean;
}

export function wrap(
  { key, sentBy, hasAcceptorKey = false }: WrapSettings,
  sequence: number,
  message: Uint8Array,
): Uint8Array {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt16BE(WRAP);
  header[2] = (sentBy === 'acceptor' ? Flag.SENT_BY_ACCEPTOR : 0) | (hasAcceptorKey ? Flag.ACCEPTOR_KEY : 0);
  header[3] = 0xff;
  header.writeBigUInt64BE(BigInt(sequence), 8);
  const sum = signature(key, sentBy, message, header);
  header.writeUInt16BE(sum.length, 4);
  return Buffer.concat([header, message, sum]);
}

/** @throws CorruptDataError if the message was altered, or if it is encrypted. */
export function unwrap({ key, sentBy }: WrapSettings, token: Uint8Array): Uint8Array {
  const header = Buffer.from(token.subarray(0, HEADER_BYTES));
  const flags = header[2] ?? 0;
  const isFromAcceptor = (flags & Flag.SENT_BY_ACCEPTOR) !== 0;
  const isWrap = header.length === HEADER_BYTES && header.readUInt16BE() === WRAP && (flags & Flag.SEALED) === 0;
  if (!isWrap || isFromAcceptor !== (sentBy === 'acceptor')) throw new CorruptDataError('unexpected wrapped message');

  const body = token.subarray(HEADER_BYTES);
  const sumBytes = header.readUInt16BE(4);
  if (sumBytes > body.length) throw new CorruptDataError('wrapped message is too short');

  // Undo the rotation of the body. RFC 4121 lets the sender rotate it to the right by the count in the header.
  const rotation = body.length === 0 ? 0 : header.readUInt16BE(6) % body.length;
  const ordered = Buffer.concat([body.subarray(rotation), body.subarray(0, rotation)]);
  const message = ordered.subarray(0, ordered.length - sumBytes);
  const sum = ordered.subarray(message.length);
  header.set(NO_CHECKSUM, 4);

  const expected = signature(key, sentBy, message, header);
  if (sum.length !== expected.length || !crypto().timingSafeEqual(sum, expected))
    throw new CorruptDataError('wrong checksum of a wrapped message');
  return message;
}

function signature(
  key: KerberosKey,
  sentBy: WrapSettings['sentBy'],
  message: Uint8Array,
  header: Uint8Array,
): Uint8Array {
  return checksum(key, sentBy === 'acceptor' ? Usage.ACCEPTOR : Usage.INITIATOR, Buffer.concat([message, header]));
}
