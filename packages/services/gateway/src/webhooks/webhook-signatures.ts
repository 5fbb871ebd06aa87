/**
 * Verifies the webhook signatures of GitHub, Stripe and the Standard Webhooks specification, and creates Standard
 * Webhooks signatures. This file does no I/O.
 *
 * Source: https://www.standardwebhooks.com, and the public documentation of GitHub and Stripe.
 */
import { Buffer } from 'node:buffer';
import { createHmac, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { HttpError } from '@skarab/http';

export const SIGNATURES = ['standard', 'github', 'stripe'] as const;
export type SignatureKind = (typeof SIGNATURES)[number];

/** Messages with an older timestamp are rejected, since they may be replays. */
const MAX_AGE_MS = 300_000;
const SECRET_PREFIX = 'whsec_';

export interface SignedMessage {
  readonly headers: IncomingHttpHeaders;
  readonly body: Uint8Array;
  readonly secret: string;
  readonly nowMs: number;
}

/**
 * Verifies the signature and returns the ID of the message, which stays the same when the sender retries.
 *
 * @throws HttpError 401.
 */
export function checkSignature(kind: SignatureKind, message: SignedMessage): string {
  return CHECKS[kind](message);
}

/**
 * Rejects a message whose signature headers are missing or too old, before its body is read.
 *
 * @throws HttpError 401.
 */
export function checkSignatureHeaders(kind: SignatureKind, headers: IncomingHttpHeaders, nowMs: number): void {
  for (const name of HEADERS[kind]) requireHeader(headers, name);
  if (kind === 'standard') checkAge(requireHeader(headers, 'webhook-timestamp'), nowMs);
}

const HEADERS: Readonly<Record<SignatureKind, readonly string[]>> = {
  standard: ['webhook-id', 'webhook-timestamp', 'webhook-signature'],
  github: ['x-hub-signature-256', 'x-github-delivery'],
  stripe: ['stripe-signature'],
};

const CHECKS: Readonly<Record<SignatureKind, (message: SignedMessage) => string>> = {
  standard: ({ headers, body, secret, nowMs }) => {
    const id = requireHeader(headers, 'webhook-id');
    const seconds = requireHeader(headers, 'webhook-timestamp');
    checkAge(seconds, nowMs);
    const expected = standardHmac(secret, id, seconds, body);
    const signatures = requireHeader(headers, 'webhook-signature').split(' ');
    ensure(signatures.some((one) => one.startsWith('v1,') && isEqual(Buffer.from(one.slice(3), 'base64'), expected)));
    return id;
  },
  github: ({ headers, body, secret }) => {
    const signature = requireHeader(headers, 'x-hub-signature-256').replace(/^sha256=/, '');
    ensure(isEqual(Buffer.from(signature, 'hex'), createHmac('sha256', secret).update(body).digest()));
    return requireHeader(headers, 'x-github-delivery');
  },
  stripe: ({ headers, body, secret, nowMs }) => {
    const fields = requireHeader(headers, 'stripe-signature')
      .split(',')
      .map((field) => field.trim().split('=', 2) as [string, string?]);
    const seconds = fields.find(([name]) => name === 't')?.[1] ?? '';
    checkAge(seconds, nowMs);
    const expected = createHmac('sha256', secret).update(`${seconds}.`).update(body).digest();
    ensure(fields.some(([name, value = '']) => name === 'v1' && isEqual(Buffer.from(value, 'hex'), expected)));
    const id = idIn(body);
    // The ID is required, because it deduplicates the sender's retries.
    if (typeof id !== 'string') throw new HttpError(400, 'the message has no id');
    return id;
  },
};

/** Returns the `id` field of a JSON body, or undefined if it has none. */
function idIn(body: Uint8Array): unknown {
  try {
    return JSON.parse(Buffer.from(body).toString()).id;
  } catch {
    return undefined;
  }
}

/** Returns the headers of an outgoing message. They include a signature only if there is a secret. */
export function standardHeaders(
  id: string,
  body: string,
  secret: string | undefined,
  nowMs: number,
): Record<string, string> {
  const seconds = String(Math.floor(nowMs / 1000));
  const headers = { 'webhook-id': id, 'webhook-timestamp': seconds };
  if (secret === undefined) return headers;
  const signature = standardHmac(secret, id, seconds, Buffer.from(body)).toString('base64');
  return { ...headers, 'webhook-signature': `v1,${signature}` };
}

function standardHmac(secret: string, id: string, seconds: string, body: Uint8Array): Buffer {
  const key = secret.startsWith(SECRET_PREFIX) ? Buffer.from(secret.slice(SECRET_PREFIX.length), 'base64') : secret;
  return createHmac('sha256', key).update(`${id}.${seconds}.`).update(body).digest();
}

function requireHeader(headers: IncomingHttpHeaders, name: string): string {
  const value = headers[name];
  if (typeof value === 'string' && value !== '') return value;
  throw new HttpError(401, `the header ${name} is missing`);
}

function checkAge(seconds: string, nowMs: number): void {
  const ageMs = Math.abs(nowMs - 1000 * Number(seconds));
  if (!(ageMs <= MAX_AGE_MS)) throw new HttpError(401, 'the message is too old, or the clocks differ');
}

function ensure(isValid: boolean): void {
  if (!isValid) throw new HttpError(401, 'the signature is wrong; compare the secrets of both sides');
}

function isEqual(given: Buffer, expected: Buffer): boolean {
  return given.length === expected.length && timingSafeEqual(given, expected);
}
