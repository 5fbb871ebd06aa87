/**
 * Computes the HMACs of delegation tokens with the platform's cryptography.
 * Source: org.apache.kafka.security.DelegationTokenManager.createHmac.
 */
import { crypto } from '@skarab/base';
import type { TokenHmac } from '../core/controller/delegation-token-control.ts';

/** Returns the HMAC function for a secret key. Returns null if no key is set, which disables delegation tokens. */
export function tokenHmac(secretKey: string | null): TokenHmac | null {
  if (secretKey === null || secretKey === '') return null;
  return (tokenId) => new Uint8Array(crypto().createHmac('sha512', secretKey).update(tokenId).digest());
}
