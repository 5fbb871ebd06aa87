/**
 * The SCRAM mechanisms of Kafka, and the keys that they derive from a password (RFC 5802, RFC 7677).
 *
 * Source: org.apache.kafka.common.security.scram.internals.ScramMechanism, ScramFormatter.
 */
import type { Buffer } from 'node:buffer';
import { crypto } from '@skarab/base';

export interface ScramMechanism {
  readonly name: 'SCRAM-SHA-256' | 'SCRAM-SHA-512';
  readonly digest: 'sha256' | 'sha512';
  /** The length of digests and keys. */
  readonly keyBytes: number;
}

/** The values that a server stores for a user instead of the password. */
export interface ScramCredential {
  readonly salt: Uint8Array;
  readonly storedKey: Uint8Array;
  readonly serverKey: Uint8Array;
  readonly iterations: number;
}

export const SCRAM_SHA_256: ScramMechanism = { name: 'SCRAM-SHA-256', digest: 'sha256', keyBytes: 32 };
export const SCRAM_SHA_512: ScramMechanism = { name: 'SCRAM-SHA-512', digest: 'sha512', keyBytes: 64 };
export const MIN_SCRAM_ITERATIONS = 4096;

/** Returns undefined if `name` is not a SCRAM mechanism. */
export function scramMechanism(name: string): ScramMechanism | undefined {
  return [SCRAM_SHA_256, SCRAM_SHA_512].find((mechanism) => mechanism.name === name);
}

/** Derives the keys that a server stores from a salted password. */
export function scramServerKeys(
  mechanism: ScramMechanism,
  saltedPassword: Uint8Array,
): Pick<ScramCredential, 'storedKey' | 'serverKey'> {
  return {
    storedKey: new Uint8Array(storedKeyOf(mechanism, hmac(mechanism, saltedPassword, 'Client Key'))),
    serverKey: new Uint8Array(hmac(mechanism, saltedPassword, 'Server Key')),
  };
}

export function storedKeyOf({ digest }: ScramMechanism, clientKey: Uint8Array): Buffer {
  return crypto().createHash(digest).update(clientKey).digest();
}

export function hmac({ digest }: ScramMechanism, key: Uint8Array, text: string): Buffer {
  return crypto().createHmac(digest, key).update(text).digest();
}

export function xor(a: Uint8Array, b: Uint8Array): Uint8Array {
  return a.map((byte, index) => byte ^ b[index]!);
}
