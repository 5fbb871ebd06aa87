/**
 * The server side of SCRAM: the client proves that it knows the password, then the server proves that it knows the
 * credential.
 *
 * As in Kafka, the exchange with an unknown user ends after the client's first message. The error message is the same
 * as for a wrong password.
 * Source: org.apache.kafka.common.security.scram.internals.ScramSaslServer.
 */
import { Buffer } from 'node:buffer';
import { crypto } from '@skarab/base';
import type { Principal } from '../../principal.ts';
import type { SaslExchange, SaslResult } from '../../sasl-mechanism.ts';
import {
  hmac,
  MIN_SCRAM_ITERATIONS,
  type ScramCredential,
  type ScramMechanism,
  storedKeyOf,
  xor,
} from './scram-mechanism.ts';
import { parseClientFinal, parseClientFirst } from './scram-messages.ts';

/** A user or a delegation token that clients can authenticate with. */
export interface ScramAccount {
  readonly credential: ScramCredential;
  readonly principal: Principal;
  /** How long the credential remains valid, if it expires. */
  readonly lifetimeMs?: number;
  /** Returns true once the user or the token no longer exists. */
  readonly isRevoked?: () => boolean;
}

export interface ScramServerOptions {
  readonly mechanism: ScramMechanism;
  /** Finds a user, or the delegation token with the ID `name`; calls `onFound` once, synchronously or later. */
  readonly find: (name: string, isToken: boolean, onFound: (account: ScramAccount | undefined) => void) => void;
  /** Returns a new nonce of printable characters without commas. */
  readonly newNonce: () => string;
}

/** The server's state between the client's first and final messages. */
interface Challenge {
  readonly user: string;
  readonly isToken: boolean;
  readonly nonce: string;
  /**
   * The client's first message and the server's first message, in the form in which the SCRAM signatures cover them.
   */
  readonly messages: string;
}

/**
 * The size limit for a SCRAM message. It is far more than a name, extensions and a nonce need, and a larger message
 * would take long to parse.
 */
const MAX_TOKEN_BYTES = 8 * 1024;
const FAILED: SaslResult = { state: 'failed' };
const OTHER_ID: SaslResult = {
  state: 'failed',
  message: 'Authentication failed: Client requested an authorization id that is different from username',
};

export function scramExchange({ mechanism, find, newNonce }: ScramServerOptions): SaslExchange {
  let challenge: Challenge | undefined;

  const begin = (message: string, onEvaluated: (result: SaslResult) => void): void => {
    const first = parseClientFirst(message);
    if (first === undefined) {
      onEvaluated(FAILED);
      return;
    }

    const { user, authorizationId, extensions, bare } = first;
    const isToken = extensions.get('tokenauth')?.toLowerCase() === 'true';

    find(user, isToken, (account) => {
      if (account === undefined) onEvaluated(FAILED);
      else if (authorizationId !== '' && authorizationId !== user) onEvaluated(OTHER_ID);
      else if (account.credential.iterations < MIN_SCRAM_ITERATIONS) onEvaluated(FAILED);
      else {
        const { salt, iterations } = account.credential;
        const nonce = first.nonce + newNonce();
        const response = `r=${nonce},s=${Buffer.from(salt).toString('base64')},i=${iterations}`;
        challenge = { user, isToken, nonce, messages: `${bare},${response}` };
        onEvaluated({ state: 'challenge', token: Buffer.from(response) });
      }
    });
  };

  // Completes the exchange. It must look the account up again, because the account may have been changed or deleted
  // since the client's first message.
  const finish = (sent: Challenge, message: string, onEvaluated: (result: SaslResult) => void): void =>
    find(sent.user, sent.isToken, (account) =>
      onEvaluated(account === undefined ? FAILED : verify(mechanism, account, sent, message)),
    );

  return {
    evaluate(token, onEvaluated) {
      if (token.length > MAX_TOKEN_BYTES) {
        onEvaluated(FAILED);
        return;
      }
      const message = Buffer.from(token).toString();
      if (challenge === undefined) begin(message, onEvaluated);
      else finish(challenge, message, onEvaluated);
    },
  };
}

function verify(
  mechanism: ScramMechanism,
  account: ScramAccount,
  { nonce, messages }: Challenge,
  message: string,
): SaslResult {
  const final = parseClientFinal(message);
  if (final === undefined || final.nonce !== nonce || final.proof.length !== mechanism.keyBytes) return FAILED;

  const { storedKey, serverKey } = account.credential;
  const signed = `${messages},${final.withoutProof}`;
  const clientKey = xor(final.proof, hmac(mechanism, storedKey, signed));
  if (!crypto().timingSafeEqual(storedKeyOf(mechanism, clientKey), storedKey)) return FAILED;

  const { principal, lifetimeMs, isRevoked } = account;
  return {
    state: 'complete',
    token: Buffer.from(`v=${hmac(mechanism, serverKey, signed).toString('base64')}`),
    principal,
    ...(lifetimeMs !== undefined && { lifetimeMs }),
    ...(isRevoked !== undefined && { isRevoked }),
  };
}
