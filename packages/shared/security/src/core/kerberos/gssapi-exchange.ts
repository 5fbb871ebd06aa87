/**
 * The server side of GSSAPI (RFC 4752). After Kerberos has authenticated the client, both sides agree to use no SASL
 * security layer.
 *
 * Source: com.sun.security.sasl.gsskerb.GssKrb5Server, with Kafka's callback, which ignores the authorization ID.
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError, crypto, messageOf } from '@skarab/base';
import { USER_TYPE } from '../../principal.ts';
import type { SaslExchange, SaslResult } from '../../sasl-mechanism.ts';
import { type AcceptorOptions, acceptRequest, type KerberosPeer, MAX_CLOCK_SKEW_MS } from './ap-request.ts';
import { ContextToken, contextToken, readContextToken, unwrap, wrap } from './gss-token.ts';

export interface GssapiOptions extends Pick<AcceptorOptions, 'service' | 'permittedTypes'> {
  /** Returns the current keys. */
  readonly keytab: () => AcceptorOptions['keytab'];
  /** Returns the user name for `alice@REALM`; undefined if no rule applies. */
  readonly userOf: (principal: string) => string | undefined;
  readonly replays: RequestReplays;
  readonly newConfounder: () => Uint8Array;
  /** Returns wall-clock time. */
  readonly nowMs: () => number;
  /** Called with the reason why a client is rejected. The reason is not sent to the client. */
  readonly onRejected: (reason: string) => void;
}

/** The size of the replay cache, which takes about 30 MB when full. Only clients with a valid ticket add entries. */
const MAX_REQUESTS = 200_000;

/**
 * The replay cache. It remembers each AP-REQ for as long as it is valid, so that an attacker cannot authenticate by
 * replaying one. When it is full, the oldest entries are dropped.
 */
export class RequestReplays {
  readonly #maxRequests: number;
  /** The expiry time of each request, keyed by the request's digest. Entries are in order of arrival. */
  readonly #seen = new Map<string, number>();

  constructor(maxRequests = MAX_REQUESTS) {
    this.#maxRequests = maxRequests;
  }

  /**
   * Records the authenticator in the cache. Returns true if it was already there, which means that the request is a
   * replay.
   */
  has(authenticator: Uint8Array, nowMs: number): boolean {
    for (const [digest, expiresAtMs] of this.#seen) {
      if (expiresAtMs > nowMs && this.#seen.size < this.#maxRequests) break;
      this.#seen.delete(digest);
    }
    const digest = crypto().createHash('sha256').update(authenticator).digest('base64');
    if (this.#seen.has(digest)) return true;
    this.#seen.set(digest, nowMs + 2 * MAX_CLOCK_SKEW_MS);
    return false;
  }
}

const NO_LAYER = 1;
/** The server's offer: no security layer, and therefore a maximum message size of 0. */
const OFFER = Buffer.of(NO_LAYER, 0, 0, 0);

export function gssapiExchange(options: GssapiOptions): SaslExchange {
  let peer: KerberosPeer | undefined;
  let isOffered = false;

  const offer = ({ key, sequence }: KerberosPeer): SaslResult => {
    isOffered = true;
    return { state: 'challenge', token: wrap({ key, sentBy: 'acceptor' }, sequence, OFFER) };
  };

  const evaluate = (token: Uint8Array): SaslResult => {
    if (peer === undefined) {
      peer = accept(token, options);
      return peer.response === undefined
        ? offer(peer)
        : { state: 'challenge', token: contextToken(ContextToken.RESPONSE, peer.response) };
    }
    if (!isOffered) return offer(peer);
    const [layer] = unwrap({ key: peer.key, sentBy: 'initiator' }, token);
    if (layer !== NO_LAYER) throw new CorruptDataError(`the client has chosen the security layer ${layer}`);
    const name = options.userOf(peer.principal);
    if (name === undefined) throw new CorruptDataError(`No rules apply to ${peer.principal}`);
    return { state: 'complete', token: Buffer.alloc(0), principal: { type: USER_TYPE, name } };
  };

  return {
    evaluate(token, onEvaluated) {
      let result: SaslResult = { state: 'failed' };
      try {
        result = evaluate(token);
      } catch (error) {
        options.onRejected(messageOf(error));
      }
      onEvaluated(result);
    },
  };
}

function accept(token: Uint8Array, options: GssapiOptions): KerberosPeer {
  const { keytab, service, permittedTypes, replays, newConfounder, nowMs } = options;
  const now = nowMs();
  const request = readContextToken(ContextToken.REQUEST, token);
  const acceptor = { keytab: keytab(), service, permittedTypes, nowMs: now, confounder: newConfounder() };
  const peer = acceptRequest(request, acceptor);
  if (replays.has(peer.authenticator, now)) throw new CorruptDataError(`repeated request of ${peer.principal}`);
  return peer;
}
