/**
 * The SASL mechanism PLAIN (RFC 4616): one token with user name and password.
 *
 * Source: org.apache.kafka.common.security.plain.internals.PlainSaslServer.
 */
import { Buffer } from 'node:buffer';
import { USER_TYPE } from '../principal.ts';
import type { SaslExchange, SaslResult } from '../sasl-mechanism.ts';

/** Returns whether `password` is the user's password. It must take the same time for every wrong password. */
export type PasswordCheck = (user: string, password: string) => boolean;

export function plainExchange(isValid: PasswordCheck): SaslExchange {
  return { evaluate: (token, onEvaluated) => onEvaluated(evaluate(token, isValid)) };
}

function evaluate(token: Uint8Array, isValid: PasswordCheck): SaslResult {
  const parts = Buffer.from(token).toString().split('\0', 4);
  const [authorizationId, user = '', password = ''] = parts;
  if (parts.length !== 3) return failed(`Invalid SASL/PLAIN response: expected 3 tokens, got ${parts.length}`);
  if (user === '') return failed('Authentication failed: username not specified');
  if (password === '') return failed('Authentication failed: password not specified');
  if (!isValid(user, password)) return failed('Authentication failed: Invalid username or password');
  if (authorizationId !== '' && authorizationId !== user)
    return failed('Authentication failed: Client requested an authorization id that is different from username');
  return { state: 'complete', token: Buffer.alloc(0), principal: { type: USER_TYPE, name: user } };
}

function failed(message: string): SaslResult {
  return { state: 'failed', message };
}
