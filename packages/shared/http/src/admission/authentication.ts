/** Identifies the caller of a request by a password, a signed token, or a TLS client certificate. */
import { Buffer } from 'node:buffer';
import type { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import type { Clock } from '@skarab/base';
import { type BearerCheck, type CertificatePrincipal, USER_TYPE } from '@skarab/security';
import { ANONYMOUS_CALLER, type Caller } from '../caller.ts';
import { HttpError } from '../http-error.ts';
import type { Incoming } from '../http-port.ts';
import { networkOf } from './client-network.ts';
import { isOnBehalf, type NodeTrust } from './node-trust.ts';
import { PasswordAuthenticator, type PasswordCredentials } from './password-authenticator.ts';
import type { UserFile } from './user-file.ts';

export interface AuthenticationOptions {
  /** The users who may authenticate with HTTP Basic. */
  readonly users?: UserFile | undefined;
  /** Validates the tokens of HTTP Bearer authentication. */
  readonly tokens?: BearerCheck | undefined;
  /** Maps a trusted client certificate to a principal. Such a client needs no other credentials. */
  readonly certificates?: CertificatePrincipal | undefined;
  /** Signs and verifies the caller's name in the requests that the nodes of this service forward to each other. */
  readonly nodes?: NodeTrust | undefined;
  /** Whether requests without credentials are served, as ANONYMOUS. */
  readonly allowsAnonymous: boolean;
  /** The realm in `WWW-Authenticate`, which browsers may show when they ask for a password. */
  readonly realm: string;
  readonly clock: Clock;
}

/**
 * The maximum number of pending token checks. Checks pile up only while the identity provider's keys are being loaded.
 */
const MAX_TOKEN_CHECKS = 10_000;

interface ForwardedRequest {
  readonly caller: Caller;
  readonly method: string;
  readonly url: string;
}

type Checked = Parameters<Parameters<BearerCheck>[1]>[0];

export class Authentication {
  readonly #options: AuthenticationOptions;
  #passwords: PasswordAuthenticator | undefined;
  /** The pending checks, by token. Requests with the same token share one check. */
  readonly #tokenChecks = new Map<string, Promise<Caller | undefined>>();

  constructor(options: AuthenticationOptions) {
    this.#options = options;
  }

  /** Whether requests without credentials are served. */
  get allowsAnonymous(): boolean {
    return this.#options.allowsAnonymous;
  }

  /**
   * Returns the authenticated caller.
   *
   * @throws HttpError 401 if the request has no valid credentials.
   * @throws HttpError 403 if a token lacks a required scope.
   * @throws HttpError 429 after too many failed attempts.
   * @throws HttpError 503 if too many credential checks are pending.
   */
  async callerOf(incoming: Incoming, address = incoming.socket.remoteAddress): Promise<Caller> {
    const { users, tokens, nodes, allowsAnonymous } = this.#options;
    const forwarded = nodes?.callerOf(incoming);
    if (forwarded !== undefined) return forwarded;
    const { authorization = '' } = incoming.headers;
    const [, scheme = '', credentials = ''] = /^(\S+) +(\S+) *$/.exec(authorization) ?? [];
    if (users !== undefined && /^basic$/i.test(scheme))
      return this.#passwordCaller(users, credentials, networkOf(address));
    if (tokens !== undefined && /^bearer$/i.test(scheme)) return this.#tokenCaller(tokens, credentials);
    // A forwarded request failed verification, perhaps because the nodes' secrets or clocks differ. Do not fall back on
    // the client certificate, because it identifies the forwarding node and not the caller.
    if (isOnBehalf(incoming)) throw this.#unauthorized();
    const caller = this.#certificateCaller(incoming);
    if (caller !== undefined) return caller;
    if (allowsAnonymous) return ANONYMOUS_CALLER;
    throw this.#unauthorized();
  }

  /**
   * Returns the headers that a forwarded request needs besides `authorization`. They let the receiving node identify
   * the same caller. Returns undefined if the request cannot be forwarded safely, because the receiving node would take
   * this node's certificate for the caller's.
   */
  forwardingHeaders({ caller, method, url }: ForwardedRequest): Readonly<Record<string, string>> | undefined {
    const { nodes, certificates } = this.#options;
    if (nodes !== undefined) return nodes.headersFor(caller.principal, method, url);
    return certificates === undefined || caller.credentials !== undefined ? {} : undefined;
  }

  async #passwordCaller(users: UserFile, credentials: string, network: string): Promise<Caller> {
    const basic = parseBasicCredentials(credentials);
    if (basic === undefined) throw this.#unauthorized();
    // Record the user's state before checking the password, because the user file may change during the check. Later
    // revocation checks compare against the recorded state.
    const isRevoked = users.revocationOf(basic.username);
    this.#passwords ??= new PasswordAuthenticator(users, this.#options.clock);
    if (!(await this.#passwords.check(network, basic))) throw this.#unauthorized();
    const principal = { type: USER_TYPE, name: basic.username };
    return { principal, credentials: { kind: 'password', ...basic }, isRevoked };
  }

  /**
   * Invalid tokens do not count as failed attempts: tokens cannot be guessed, and an expired token must not lock out
   * other clients behind the same proxy.
   */
  async #tokenCaller(tokens: BearerCheck, token: string): Promise<Caller> {
    let running = this.#tokenChecks.get(token);
    if (running === undefined) {
      if (this.#tokenChecks.size >= MAX_TOKEN_CHECKS)
        throw new HttpError(503, 'too many concurrent authentication attempts', { 'retry-after': '1' });
      running = tokenCaller(tokens, token).finally(() => this.#tokenChecks.delete(token));
      this.#tokenChecks.set(token, running);
    }
    const caller = await running;
    if (caller === undefined) throw this.#unauthorized();
    return caller;
  }

  /** @throws HttpError 401 if the certificate has expired since the connection was opened. */
  #certificateCaller(incoming: Incoming): Caller | undefined {
    const { certificates, clock } = this.#options;
    const socket = incoming.socket as TLSSocket;
    if (certificates === undefined || socket.authorized !== true) return undefined;
    const certificate: X509Certificate | undefined = socket.getPeerX509Certificate();
    if (certificate === undefined) return undefined;
    const expiresAtMs = certificate.validToDate.getTime();
    if (clock.nowMs() > expiresAtMs) throw this.#unauthorized();
    const principal = certificates(certificate);
    return principal && { principal, expiresAtMs };
  }

  #unauthorized(): HttpError {
    const { users, tokens, realm } = this.#options;
    const challenges = [
      ...(users === undefined ? [] : [`Basic realm="${realm}", charset="UTF-8"`]),
      ...(tokens === undefined ? [] : [`Bearer realm="${realm}"`]),
    ];
    const headers = challenges.length === 0 ? {} : { 'www-authenticate': challenges.join(', ') };
    return new HttpError(401, 'Unauthorized', headers);
  }
}

/** Parses the credentials of HTTP Basic authentication. Returns undefined if they are malformed. */
function parseBasicCredentials(credentials: string): PasswordCredentials | undefined {
  const text = Buffer.from(credentials, 'base64').toString();
  const colon = text.indexOf(':');
  return colon < 1 ? undefined : { username: text.slice(0, colon), password: text.slice(colon + 1) };
}

/**
 * Returns the caller that a bearer token identifies, or undefined for an invalid token.
 *
 * @throws HttpError 403 if the token lacks a scope.
 */
async function tokenCaller(check: BearerCheck, token: string): Promise<Caller | undefined> {
  const result = await new Promise<Checked>((resolve) => check(token, resolve));
  if ('user' in result) {
    const { user, expiresAtMs, isRevoked } = result;
    return {
      principal: { type: USER_TYPE, name: user },
      credentials: { kind: 'token', token },
      expiresAtMs,
      isRevoked,
    };
  }
  if (result.status === 'invalid_token') return undefined;
  const challenge = `Bearer error="insufficient_scope", scope="${result.scope ?? ''}"`;
  throw new HttpError(403, 'the token lacks a scope', { 'www-authenticate': challenge });
}
