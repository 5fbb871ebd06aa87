/**
 * Lets the nodes of a service forward requests on behalf of their callers. A header names the caller, and is signed
 * with a secret that the nodes share.
 *
 * ```
 *  x-skarab-caller: EXPIRY_MS.SIGNATURE.NAME      SIGNATURE and NAME in Base64
 * ```
 * The signature also covers the method and the URL. It does not cover the body, so connections between nodes need TLS
 * on any network where an attacker could change the body.
 */
import { Buffer } from 'node:buffer';
import { type Clock, checkVersionPrefix, crypto, messageOf } from '@skarab/base';
import { formatPrincipal, type Principal, parsePrincipal } from '@skarab/security';
import type { Caller } from '../caller.ts';
import { HttpError } from '../http-error.ts';
import type { Incoming } from '../http-port.ts';

const HEADER = 'x-skarab-caller';
const VALIDITY_MS = 60_000;

/**
 * Returns whether the request claims to come from another node on behalf of a caller. The claim is not verified here.
 */
export const isOnBehalf = ({ headers }: Incoming): boolean => headers[HEADER] !== undefined;

export class NodeTrust {
  readonly #secret: string;
  readonly #clock: Clock;

  constructor(secret: string, clock: Clock) {
    this.#secret = secret;
    this.#clock = clock;
  }

  headersFor(principal: Principal, method: string, url: string): Record<string, string> {
    const name = Buffer.from(formatPrincipal(principal)).toString('base64url');
    const expiryMs = String(this.#clock.nowMs() + VALIDITY_MS);
    const signature = this.#sign(expiryMs, name, method, url).toString('base64url');
    return { [HEADER]: [expiryMs, signature, name].join('.') };
  }

  /**
   * Returns the caller named in the header, or undefined if the signature is missing, wrong or expired.
   *
   * @throws HttpError 503 if the header has a newer version.
   */
  callerOf({ headers, method = '', url = '' }: Incoming): Caller | undefined {
    const header = String(headers[HEADER] ?? '');
    try {
      checkVersionPrefix('forwarded-caller', header, `the header ${HEADER}`);
    } catch (error) {
      throw new HttpError(503, messageOf(error));
    }

    const [expiryMs = '', signature = '', name = ''] = header.split('.');
    const given = Buffer.from(signature, 'base64url');
    const expected = this.#sign(expiryMs, name, method, url);
    if (given.length !== expected.length || !crypto().timingSafeEqual(given, expected)) return undefined;
    if (this.#clock.nowMs() > Number(expiryMs)) return undefined;
    const principal = parsePrincipal(Buffer.from(name, 'base64url').toString());
    return principal && { principal };
  }

  #sign(...parts: readonly string[]): Buffer {
    return crypto().createHmac('sha256', this.#secret).update(JSON.stringify(parts)).digest();
  }
}
