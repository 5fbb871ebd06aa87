/**
 * Requests a service ticket from the KDC (RFC 4120, section 3).
 *
 * A client with a key gets the ticket directly from the authentication service (AS-REQ), because a node needs only a
 * few services. A client that has only a ticket-granting ticket, as after kinit, sends a TGS-REQ.
 */
import { StateError } from '@skarab/base';
import { DerTag, readInteger, readUntrustedDer } from '../der/reader.ts';
import { encodeDer, encodeInteger } from '../der/writer.ts';
import { apRequest, type KeyCredential, type ServiceTicket } from './ap-initiator.ts';
import { encodeFields, encodeText, encodeTime, readFields, readTime, requiredField, textOf } from './asn1-types.ts';
import { CHECKSUM_TYPES, checksum, decrypt, ENCRYPTION_TYPES, encrypt } from './encryption.ts';
import {
  Application,
  encoded,
  encodeEncrypted,
  encodeMessage,
  encodeName,
  KeyUsage,
  PROTOCOL_VERSION,
  readEncrypted,
  readKey,
  readName,
} from './messages.ts';

export interface TicketRequestOptions {
  /** The client's key, or its ticket-granting ticket. */
  readonly credential: KeyCredential | ServiceTicket;
  /** The realm of the service and of the KDC. */
  readonly realm: string;
  /** The service principal without the realm, such as `kafka/host`. */
  readonly service: string;
  readonly nowMs: number;
  /** 16 random bytes. */
  readonly confounder: Uint8Array;
  /** A random number below 2^31. */
  readonly nonce: number;
}

const PreAuthentication = { TGS_REQUEST: 1, ENCRYPTED_TIMESTAMP: 2 } as const;
const LIFETIME_MS = 24 * 3_600_000;

export function ticketRequest(options: TicketRequestOptions): Uint8Array {
  const { credential } = options;
  return 'ticket' in credential ? grantRequest(credential, options) : authenticationRequest(credential, options);
}

function authenticationRequest(credential: KeyCredential, options: TicketRequestOptions): Uint8Array {
  const { client, key } = credential;
  const { nowMs, confounder } = options;
  const time = encodeFields({ 0: encodeTime(nowMs), 1: encodeInteger((nowMs % 1000) * 1000) });
  const proof = encodeEncrypted(key.type, encrypt(key, KeyUsage.AS_TIMESTAMP, time, confounder));
  const body = requestBody(options, [key.type], client);
  return kdcRequest(Application.AS_REQUEST, PreAuthentication.ENCRYPTED_TIMESTAMP, proof, body);
}

function grantRequest(ticket: ServiceTicket, options: TicketRequestOptions): Uint8Array {
  const { nowMs, confounder } = options;
  const { key } = ticket;
  const body = requestBody(options, ENCRYPTION_TYPES);
  const proof = {
    usage: KeyUsage.TGS_AUTHENTICATOR,
    isMutual: false,
    checksum: { type: CHECKSUM_TYPES[key.type] ?? 0, value: checksum(key, KeyUsage.TGS_CHECKSUM, body) },
  };
  const request = apRequest(ticket, proof, nowMs, confounder);
  return kdcRequest(Application.TGS_REQUEST, PreAuthentication.TGS_REQUEST, request, body);
}

function requestBody(
  { realm, service, nowMs, nonce }: TicketRequestOptions,
  encryptionTypes: readonly number[],
  client?: string,
): Uint8Array {
  return encodeFields({
    0: encodeDer(DerTag.BIT_STRING, new Uint8Array(5)),
    1: client === undefined ? undefined : encodeName(client),
    2: encodeText(realm),
    3: encodeName(service),
    5: encodeTime(nowMs + LIFETIME_MS),
    7: encodeInteger(nonce),
    8: encodeDer(DerTag.SEQUENCE, ...encryptionTypes.map(encodeInteger)),
  });
}

function kdcRequest(application: number, proofType: number, proof: Uint8Array, body: Uint8Array): Uint8Array {
  const data = encodeFields({ 1: encodeInteger(proofType), 2: encodeDer(DerTag.OCTET_STRING, proof) });
  return encodeMessage(application, {
    1: encodeInteger(PROTOCOL_VERSION),
    2: encodeInteger(application),
    3: encodeDer(DerTag.SEQUENCE, data),
    4: body,
  });
}

/**
 * Returns the realm in which a ticket-granting ticket can be used to get tickets, such as `TEST.COM` for
 * `krbtgt/TEST.COM`.
 */
export function realmGrantedBy({ ticket }: ServiceTicket): string {
  return readName(requiredField(readFields(ticket, Application.TICKET), 2)).replace(/^krbtgt\//, '');
}

/**
 * Returns the ticket in the KDC's response.
 *
 * @throws StateError if the KDC rejected the request.
 * @throws CorruptDataError if the response is malformed or not authentic.
 */
export function readTicketResponse(bytes: Uint8Array, { credential, nonce }: TicketRequestOptions): ServiceTicket {
  if (readUntrustedDer(bytes)[0]?.tag === DerTag.APPLICATION + Application.ERROR) {
    const error = readFields(bytes, Application.ERROR);
    const text = error.get(11);
    const code = readInteger(requiredField(error, 6));
    throw new StateError(`Kerberos error ${code}${text === undefined ? '' : `: ${textOf(text)}`}`);
  }

  const { client, realm, key } = credential;
  const [application, usage] =
    'ticket' in credential
      ? [Application.TGS_RESPONSE, KeyUsage.TGS_RESPONSE]
      : [Application.AS_RESPONSE, KeyUsage.AS_RESPONSE];
  const response = readFields(bytes, application);
  const plain = decrypt(key, usage, readEncrypted(requiredField(response, 6)).bytes);

  // MIT Kerberos may give the encrypted part of an AS-REP the tag that belongs to a TGS-REP, so accept either tag.
  const [outer] = readUntrustedDer(plain);
  const part = readFields(outer!.content);
  if (readInteger(requiredField(part, 2)) !== nonce)
    throw new StateError('the response of Kerberos is for another request');

  return {
    client,
    realm,
    ticket: encoded(requiredField(response, 5)),
    key: readKey(requiredField(part, 0)),
    endMs: readTime(requiredField(part, 7)),
  };
}
