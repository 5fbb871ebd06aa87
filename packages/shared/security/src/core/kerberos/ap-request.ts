/**
 * Accepts the request with which a client authenticates to a service (AP-REQ, RFC 4120, section 3.2).
 */
import { CorruptDataError } from '@skarab/base';
import { type DerValue, readInteger } from '../der/reader.ts';
import { encodeInteger } from '../der/writer.ts';
import { readFields, readTime, requiredField, textOf } from './asn1-types.ts';
import { decrypt, encrypt, type KerberosKey } from './encryption.ts';
import type { KeytabEntry } from './keytab.ts';
import {
  Application,
  encoded,
  encodeEncrypted,
  encodeMessage,
  KeyUsage,
  PROTOCOL_VERSION,
  readEncrypted,
  readKey,
  readName,
} from './messages.ts';

/** A client that has proved its identity. */
export interface KerberosPeer {
  /** The client principal, such as `alice@REALM`. */
  readonly principal: string;
  /**
   * The encrypted authenticator. Replay detection uses it instead of the whole request, because an attacker can change
   * the request's other bytes.
   */
  readonly authenticator: Uint8Array;
  /** The key that protects the messages after the authentication. */
  readonly key: KerberosKey;
  /** The first sequence number of the server's messages. */
  readonly sequence: number;
  /** The AP-REP, which proves the service's identity. Undefined unless the client asks for mutual authentication. */
  readonly response: Uint8Array | undefined;
}

export interface AcceptorOptions {
  readonly keytab: readonly KeytabEntry[];
  /** The service principal whose tickets are accepted, or undefined to accept all principals in the keytab. */
  readonly service: string | undefined;
  /** `permitted_enctypes` of krb5.conf. */
  readonly permittedTypes: readonly number[];
  readonly nowMs: number;
  /** 16 random bytes. */
  readonly confounder: Uint8Array;
}

const MUTUAL_REQUIRED = 0x20;
/** How much the clocks of client and server may differ. */
export const MAX_CLOCK_SKEW_MS = 300_000;

/** @throws CorruptDataError if the request is malformed, outdated, or not for this service. */
export function acceptRequest(message: Uint8Array, options: AcceptorOptions): KerberosPeer {
  const request = readFields(message, Application.AP_REQUEST);
  const ticket = readFields(encoded(requiredField(request, 3)), Application.TICKET);
  const service = `${readName(requiredField(ticket, 2))}@${textOf(requiredField(ticket, 1))}`;
  const ticketPart = readFields(openTicket(requiredField(ticket, 3), service, options), Application.TICKET_PART);

  const sessionKey = readKey(requiredField(ticketPart, 1));
  const encrypted = readEncrypted(requiredField(request, 4));
  const authenticator = readFields(
    decrypt(sessionKey, KeyUsage.AUTHENTICATOR, encrypted.bytes),
    Application.AUTHENTICATOR,
  );
  const principal = `${readName(requiredField(ticketPart, 3))}@${textOf(requiredField(ticketPart, 2))}`;
  const claimed = `${readName(requiredField(authenticator, 2))}@${textOf(requiredField(authenticator, 1))}`;
  if (principal !== claimed) throw new CorruptDataError(`the ticket of ${principal} is not for ${claimed}`);

  checkTimes(ticketPart, authenticator, options.nowMs);
  const subkey = authenticator.get(6);
  const sequence = authenticator.get(7);
  const key = subkey === undefined ? sessionKey : readKey(subkey);
  for (const { type } of [readEncrypted(requiredField(ticket, 3)), sessionKey, key]) {
    if (!options.permittedTypes.includes(type))
      throw new CorruptDataError(`permitted_enctypes in krb5.conf does not include encryption type ${type}`);
  }

  const isMutual = ((requiredField(request, 2).content[1] ?? 0) & MUTUAL_REQUIRED) !== 0;
  const firstSequence = sequence === undefined ? 0 : unsigned(readInteger(sequence));

  return {
    principal,
    authenticator: encrypted.bytes,
    key,
    sequence: firstSequence,
    response: isMutual ? respond(sessionKey, authenticator, firstSequence, options.confounder) : undefined,
  };
}

function openTicket(part: DerValue, service: string, { keytab, service: own = service }: AcceptorOptions): Uint8Array {
  const { type, version, bytes } = readEncrypted(part);
  const candidates = keytab.filter((entry) => entry.principal === service && entry.key.type === type);
  const entry = candidates.find((one) => one.version === version) ?? candidates.at(-1);
  if (entry === undefined || service !== own)
    throw new CorruptDataError(`no key of encryption type ${type} for the service ${service}`);
  return decrypt(entry.key, KeyUsage.TICKET, bytes);
}

function checkTimes(
  ticket: ReadonlyMap<number, DerValue>,
  authenticator: ReadonlyMap<number, DerValue>,
  nowMs: number,
): void {
  const startMs = readTime(ticket.get(6) ?? requiredField(ticket, 5));
  const endMs = readTime(requiredField(ticket, 7));
  const isValid = startMs <= nowMs + MAX_CLOCK_SKEW_MS && nowMs <= endMs + MAX_CLOCK_SKEW_MS;
  if (!isValid) throw new CorruptDataError('the ticket has expired or is not valid yet');
  const skewMs = Math.abs(readTime(requiredField(authenticator, 5)) - nowMs);
  if (!(skewMs <= MAX_CLOCK_SKEW_MS)) throw new CorruptDataError(`the clock of the client differs by ${skewMs} ms`);
}

/**
 * Builds the AP-REP: the request's timestamp, encrypted with the session key. Only the real service can read that key
 * from the ticket.
 */
function respond(
  key: KerberosKey,
  authenticator: ReadonlyMap<number, DerValue>,
  sequence: number,
  confounder: Uint8Array,
): Uint8Array {
  const part = encodeMessage(Application.AP_RESPONSE_PART, {
    0: encoded(requiredField(authenticator, 5)),
    1: encoded(requiredField(authenticator, 4)),
    3: encodeInteger(sequence),
  });
  return encodeMessage(Application.AP_RESPONSE, {
    0: encodeInteger(PROTOCOL_VERSION),
    1: encodeInteger(Application.AP_RESPONSE),
    2: encodeEncrypted(key.type, encrypt(key, KeyUsage.AP_RESPONSE, part, confounder)),
  });
}

/**
 * Converts a sequence number to an unsigned one, because some clients encode large sequence numbers as negative
 * numbers.
 */
function unsigned(value: number): number {
  return value < 0 ? value + 2 ** 32 : value;
}
