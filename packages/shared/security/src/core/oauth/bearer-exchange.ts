/**
 * The server side of OAUTHBEARER (RFC 7628): the client sends a token, which a `BearerCheck` validates.
 *
 * After a rejected token, the server sends the reason as JSON, and fails the authentication at the client's next
 * message. JVM Kafka instead treats that message as another token and checks it, without the delay for a failed
 * authentication. SASL extensions are accepted and ignored.
 * Source: org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServer.
 */
import { Buffer } from 'node:buffer';
import { USER_TYPE } from '../../principal.ts';
import type { SaslExchange, SaslResult } from '../../sasl-mechanism.ts';

/** A valid token. */
export interface BearerToken {
  readonly user: string;
  readonly expiresAtMs: number;
  /** Returns true once the provider has withdrawn the key that signed the token. */
  readonly isRevoked?: () => boolean;
}

/** Why a token is rejected. */
export interface BearerRejection {
  readonly status: 'invalid_token' | 'insufficient_scope';
  /** The scope that the client lacks. */
  readonly scope?: string;
}

/** Checks a token; calls `onChecked` once, synchronously or later. */
export type BearerCheck = (token: string, onChecked: (result: BearerToken | BearerRejection) => void) => void;

interface InitialResponse {
  /** The SASL authorization ID, or '' if the client sends none. */
  readonly authorizationId: string;
  readonly token: string;
}

const SEPARATOR = '\x01';
const NAME = '(?:[\\x01-\\x2b\\x2d-\\x3c\\x3e-\\x7f]|=2C|=3D)+';
const initialResponse = new RegExp(`^n,(?:a=(${NAME}))?,\\x01((?:[A-Za-z]+=[\\x21-\\x7e \\t\\r\\n]+\\x01)*)\\x01$`);
const authorization = /^bearer +([-_~+/.a-zA-Z0-9]+=*)$/i;

/** `nowMs` returns wall-clock time. */
export function bearerExchange(check: BearerCheck, nowMs: () => number): SaslExchange {
  let rejection: string | undefined;

  return {
    evaluate(message, onEvaluated) {
      if (rejection !== undefined) {
        onEvaluated({ state: 'failed', message: rejection });
        return;
      }

      const response = parseInitialResponse(Buffer.from(message).toString());
      if (response === undefined) {
        onEvaluated({ state: 'failed' });
        return;
      }

      check(response.token, (result) => {
        if ('user' in result) {
          onEvaluated(accepted(result, response.authorizationId, nowMs()));
          return;
        }
        const { status, scope } = result;
        rejection = `{"status":"${status}"${scope === undefined ? '' : `, "scope":"${scope}"`}}`;
        onEvaluated({ state: 'challenge', token: Buffer.from(rejection) });
      });
    },
  };
}

function accepted({ user, expiresAtMs, isRevoked }: BearerToken, authorizationId: string, nowMs: number): SaslResult {
  if (authorizationId !== '' && authorizationId !== user) {
    const message = `Authentication failed: Client requested an authorization id (${authorizationId}) that is different from the token's principal name (${user})`;
    return { state: 'failed', message };
  }
  const principal = { type: USER_TYPE, name: user };
  return {
    state: 'complete',
    token: Buffer.alloc(0),
    principal,
    lifetimeMs: expiresAtMs - nowMs,
    ...(isRevoked !== undefined && { isRevoked }),
  };
}

function parseInitialResponse(text: string): InitialResponse | undefined {
  const [, authorizationId = '', pairs] = initialResponse.exec(text) ?? [];
  const auth = pairs?.split(SEPARATOR).find((pair) => pair.startsWith('auth='));
  const token = authorization.exec(auth?.slice('auth='.length) ?? '')?.[1];
  return token === undefined ? undefined : { authorizationId, token };
}
