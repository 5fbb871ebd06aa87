/**
 * Derives a salted password in the thread pool, because thousands of iterations would block the event loop. Source: RFC
 * 5802, `Hi`.
 */
import { promisify } from 'node:util';
import { crypto } from '@skarab/base';
import type { ScramMechanism } from '../core/scram/scram-mechanism.ts';

export function saltPassword(
  { keyBytes, digest }: ScramMechanism,
  password: string,
  salt: Uint8Array,
  iterations: number,
): Promise<Uint8Array> {
  return promisify(crypto().pbkdf2)(password, salt, iterations, keyBytes, digest);
}
