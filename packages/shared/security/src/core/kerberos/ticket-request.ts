/**
 * Requests tickets from the KDC (RFC 4120, section 3).
 *
 * A client with a keytab first gets a ticket-granting ticket (AS-REQ), as kinit does. With that, it gets the ticket for
 * a service (TGS-REQ). Each request offers several encryption types, and the KDC chooses one.
 */
import { StateError } from '@skarab/base';
import { DerTag, readInteger, readUntrustedDer } from '../der/reader.ts';
import { encodeDer, encodeInteger } from '../der/writer.ts';
import { apRequest, type ServiceTicket } from './ap-initiator.ts';
import { encodeFields, encodeText, encodeTime, readFields, readTime, requiredField } from './asn1-types.ts';
import { CHECKSUM_TYPES, checksum, decrypt, encrypt, type KerberosKey } from './encryption.ts';
import { formatEncryptionTypes } from './encryption-names.ts';
import { readKdcError } from './kdc-error.ts';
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

/** A client principal with its keys: one of each encryption type, the preferred one first. */
export interface KeyCredential extends Pick<ServiceTicket, 'client' | 'realm'> {
  readonly keys: readonly KerberosKey[];
}

export interface TicketRequestOptions {
  /** The client's keys, or its ticket-granting ticket. */
  readonly credential: KeyCredential | ServiceTicket;
  /** The realm of the service and of the KDC. */
  readonly realm: string;
  /** The service principal without the realm, such as `kafka/host`. */
  readonly service: string;
  readonly encryptionTypes: readonly number[];
  /** The key with which an AS-REQ proves the client's identity, once the KDC has asked for that. */
  readonly preAuthenticationKey?: KerberosKey;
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

function authenticationRequest({ client }: KeyCredential, options: TicketRequestOptions): Uint8Array {
  const { preAuthenticationKey: key, nowMs, confounder } = options;
  const time = encodeFields({ 0: encodeTime(nowMs), 1: encodeInteger((nowMs % 1000) * 1000) });
  const proof = key && encodeEncrypted(key.type, encrypt(key, KeyUsage.AS_TIMESTAMP, time, confounder));
  return kdcRequest(Application.AS_REQUEST, PreAuthentication.ENCRYPTED_TIMESTAMP, proof, requestBody(options, client));
}

function grantRequest(ticket: ServiceTicket, options: TicketRequestOptions): Uint8Array {
  const { nowMs, confounder } = options;
  const { key } = ticket;
  const body = requestBody(options);
  const proof = {
    usage: KeyUsage.TGS_AUTHENTICATOR,
    isMutual: false,
    checksum: { type: CHECKSUM_TYPES[key.type] ?? 0, value: checksum(key, KeyUsage.TGS_CHECKSUM, body) },
  };
  const request = apRequest(ticket, proof, nowMs, confounder);
  return kdcRequest(Application.TGS_REQUEST, PreAuthentication.TGS_REQUEST, request, body);
}

function requestBody(
  { realm, service, encryptionTypes, nowMs, nonce }: TicketRequestOptions,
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

function kdcRequest(
  application: number,
  proofType: number,
  proof: Uint8Array | undefined,
  body: Uint8Array,
): Uint8Array {
  const data = proof && encodeFields({ 1: encodeInteger(proofType), 2: encodeDer(DerTag.OCTET_STRING, proof) });
  return encodeMessage(application, {
    1: encodeInteger(PROTOCOL_VERSION),
    2: encodeInteger(application),
    3: data && encodeDer(DerTag.SEQUENCE, data),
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
 * Returns the key with which to repeat the request, if the KDC's response asks for pre-authentication.
 *
 * @throws CorruptDataError if the response is malformed.
 */
export function choosePreAuthenticationKey(response: Uint8Array, { keys }: KeyCredential): KerberosKey | undefined {
  const types = readKdcError(response)?.preAuthenticationTypes;
  return types && (types.flatMap((type) => keys.filter((key) => key.type === type))[0] ?? keys[0]);
}

/**
 * Returns the ticket in the KDC's response.
 *
 * @throws StateError if the KDC rejected the request.
 * @throws CorruptDataError if the response is malformed or not authentic.
 */
export function readTicketResponse(bytes: Uint8Array, request: TicketRequestOptions): ServiceTicket {
  const { credential, service, encryptionTypes, nonce } = request;
  const { client, realm } = credential;
  const failure = (reason: string): StateError =>
    new StateError(
      `${reason} (client ${client}@${realm}, service ${service}@${request.realm}, encryption types ${formatEncryptionTypes(encryptionTypes)})`,
    );
  const error = readKdcError(bytes);
  if (error !== undefined) throw failure(error.message);

  const [application, usage, keys] =
    'ticket' in credential
      ? [Application.TGS_RESPONSE, KeyUsage.TGS_RESPONSE, [credential.key]]
      : [Application.AS_RESPONSE, KeyUsage.AS_RESPONSE, credential.keys];
  const response = readFields(bytes, application);
  const encrypted = readEncrypted(requiredField(response, 6));
  const key = keys.find(({ type }) => type === encrypted.type);
  if (key === undefined) throw failure(`the KDC has chosen encryption type ${encrypted.type}, which was not offered`);
  const plain = decrypt(key, usage, encrypted.bytes);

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
