/**
 * Authenticates to a service with a ticket (AP-REQ), and checks the service's proof of its identity (AP-REP). RFC 4120,
 * section 3.2; RFC 4121, section 4.1.
 */
import { Buffer } from 'node:buffer';
import { StateError } from '@skarab/base';
import { DerTag, readInteger } from '../der/reader.ts';
import { encodeDer, encodeInteger } from '../der/writer.ts';
import { encodeFields, encodeText, encodeTime, readFields, readTime, requiredField } from './asn1-types.ts';
import { decrypt, encrypt, type KerberosKey } from './encryption.ts';
import {
  Application,
  encodeEncrypted,
  encodeFlags,
  encodeMessage,
  encodeName,
  KeyUsage,
  PROTOCOL_VERSION,
  readEncrypted,
  readKey,
} from './messages.ts';

/** The state of the GSS-API security context after the authentication. */
export interface InitiatedContext {
  readonly key: KerberosKey;
  readonly hasAcceptorKey: boolean;
}

/** The checksum type that carries the GSS-API context flags. */
const GSS_CHECKSUM = 0x8003;
const MUTUAL_REQUIRED = 0x20000000;
/** The GSS-API flags for mutual authentication, replay detection, sequence checking and integrity. */
const CONTEXT_FLAGS = 2 | 4 | 8 | 32;

/** How a client authenticates to one kind of service. */
interface Authentication {
  /** The key usage number with which the authenticator is encrypted. */
  readonly usage: number;
  readonly isMutual: boolean;
  readonly checksum: { readonly type: number; readonly value: Uint8Array };
}

/**
 * Builds the AP-REQ for a GSS-API service. `confounder` is 16 random bytes. The client's sequence numbers begin with 0.
 */
export function serviceRequest(ticket: ServiceTicket, nowMs: number, confounder: Uint8Array): Uint8Array {
  const flags = Buffer.alloc(24);
  flags.writeUInt32LE(16);
  flags.writeUInt32LE(CONTEXT_FLAGS, 20);
  const checksum = { type: GSS_CHECKSUM, value: flags };
  return apRequest(ticket, { usage: KeyUsage.AUTHENTICATOR, isMutual: true, checksum }, nowMs, confounder);
}

/** Builds an AP-REQ, which authenticates the client with a ticket. `confounder` is 16 random bytes. */
export function apRequest(
  { client, realm, ticket, key }: ServiceTicket,
  { usage, isMutual, checksum }: Authentication,
  nowMs: number,
  confounder: Uint8Array,
): Uint8Array {
  const authenticator = encodeMessage(Application.AUTHENTICATOR, {
    0: encodeInteger(PROTOCOL_VERSION),
    1: encodeText(realm),
    2: encodeName(client),
    3: encodeFields({ 0: encodeInteger(checksum.type), 1: encodeDer(DerTag.OCTET_STRING, checksum.value) }),
    4: encodeInteger(microsecondsOf(nowMs)),
    5: encodeTime(nowMs),
    7: encodeInteger(0),
  });

  return encodeMessage(Application.AP_REQUEST, {
    0: encodeInteger(PROTOCOL_VERSION),
    1: encodeInteger(Application.AP_REQUEST),
    2: encodeFlags(isMutual ? MUTUAL_REQUIRED : 0),
    3: ticket,
    4: encodeEncrypted(key.type, encrypt(key, usage, authenticator, confounder)),
  });
}

/**
 * Verifies the service's AP-REP. `nowMs` is the time that was sent in the request.
 *
 * @throws StateError or CorruptDataError if the response does not prove that the service knows the ticket's session
 * key.
 */
export function readServiceResponse(bytes: Uint8Array, { key }: ServiceTicket, nowMs: number): InitiatedContext {
  const response = readFields(bytes, Application.AP_RESPONSE);
  const plain = decrypt(key, KeyUsage.AP_RESPONSE, readEncrypted(requiredField(response, 2)).bytes);
  const part = readFields(plain, Application.AP_RESPONSE_PART);
  const isOfRequest =
    readTime(requiredField(part, 0)) === Math.floor(nowMs / 1000) * 1000 &&
    readInteger(requiredField(part, 1)) === microsecondsOf(nowMs);
  if (!isOfRequest) throw new StateError('the service has responded to another request');
  const subkey = part.get(2);
  return { key: subkey === undefined ? key : readKey(subkey), hasAcceptorKey: subkey !== undefined };
}

function microsecondsOf(ms: number): number {
  return (ms % 1000) * 1000;
}

/** A ticket with its session key, which only the client and the service know. */
export interface ServiceTicket {
  /** The client principal without the realm, such as `kafka/host`. */
  readonly client: string;
  readonly realm: string;
  readonly key: KerberosKey;
  /** The encoded ticket, which only the service can read. */
  readonly ticket: Uint8Array;
  readonly endMs: number;
}
