/**
 * Parses the messages of SCRAM (RFC 5802, section 7) with Kafka's restrictions: names are ASCII, and there is no
 * channel binding.
 *
 * All parsers return undefined for a malformed message.
 * Source: org.apache.kafka.common.security.scram.internals.ScramMessages.
 */
import { Buffer } from 'node:buffer';

interface ClientFirst {
  /** The SASL authorization ID, or '' if the client sends none. */
  readonly authorizationId: string;
  readonly user: string;
  readonly nonce: string;
  readonly extensions: ReadonlyMap<string, string>;
  /** The message without its GS2 header. The SCRAM signatures cover this form. */
  readonly bare: string;
}

interface ServerFirst {
  readonly nonce: string;
  readonly salt: Uint8Array;
  readonly iterations: number;
}

interface ClientFinal {
  readonly nonce: string;
  readonly proof: Uint8Array;
  readonly withoutProof: string;
}

const VALUE = '[\\x01-\\x2b\\x2d-\\x7f]+';
const PRINTABLE = '[\\x21-\\x2b\\x2d-\\x7e]+';
const NAME = '(?:[\\x01-\\x2b\\x2d-\\x3c\\x3e-\\x7f]|=2C|=3D)+';
const BASE64 = '(?:[A-Za-z0-9/+]{4})*(?:[A-Za-z0-9/+]{3}=|[A-Za-z0-9/+]{2}==)?';
const EXTENSIONS = `((?:,[A-Za-z]+=${VALUE})*)`;
const RESERVED = `(?:m=${VALUE},)?`;

const clientFirst = new RegExp(`^n,(?:a=(${NAME}))?,(${RESERVED}n=(${NAME}),r=(${PRINTABLE})${EXTENSIONS})$`);
const serverFirst = new RegExp(`^${RESERVED}r=(${PRINTABLE}),s=(${BASE64}),i=(\\d{1,9})${EXTENSIONS}$`);
const clientFinal = new RegExp(`^(c=${BASE64},r=(${PRINTABLE})${EXTENSIONS}),p=(${BASE64})$`);
const serverFinal = new RegExp(`^(?:e=(${VALUE})|v=(${BASE64})${EXTENSIONS})$`);

export function parseClientFirst(message: string): ClientFirst | undefined {
  const [, authorizationId = '', bare = '', name = '', nonce = '', extensions = ''] = clientFirst.exec(message) ?? [];
  if (bare === '') return undefined;
  return { authorizationId, user: userOf(name), nonce, extensions: extensionsOf(extensions), bare };
}

export function parseServerFirst(message: string): ServerFirst | undefined {
  const [, nonce, salt = '', iterations] = serverFirst.exec(message) ?? [];
  return nonce === undefined ? undefined : { nonce, salt: bytesOf(salt), iterations: Number(iterations) };
}

export function parseClientFinal(message: string): ClientFinal | undefined {
  const [, withoutProof, nonce = '', , proof = ''] = clientFinal.exec(message) ?? [];
  return withoutProof === undefined ? undefined : { nonce, proof: bytesOf(proof), withoutProof };
}

/** Returns the server's signature, or its error. */
export function parseServerFinal(message: string): { readonly signature: Uint8Array } | { readonly error: string } {
  const [whole, error, signature = ''] = serverFinal.exec(message) ?? [];
  if (whole === undefined) return { error: 'malformed message' };
  return error === undefined ? { signature: bytesOf(signature) } : { error };
}

/** Escapes a user name for a message. */
export function saslName(user: string): string {
  return user.replaceAll('=', '=3D').replaceAll(',', '=2C');
}

function userOf(name: string): string {
  return name.replaceAll('=2C', ',').replaceAll('=3D', '=');
}

function extensionsOf(text: string): Map<string, string> {
  const pairs = text.split(',').filter((pair) => pair !== '');
  return new Map(pairs.map((pair) => [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)]));
}

function bytesOf(base64: string): Uint8Array {
  return Buffer.from(base64, 'base64');
}
