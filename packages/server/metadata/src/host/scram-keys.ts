/**
 * Derives SCRAM keys with the platform's cryptography. Source: RFC 5802, section 3.
 */
import { SCRAM_SHA_256, SCRAM_SHA_512, scramServerKeys } from '@skarab/security';
import type { ScramKeys } from '../core/controller/scram-control.ts';
import { ScramMechanismId } from '../core/image/scram-image.ts';

/** Derives the stored key and the server key from a salted password. */
export const scramKeys: ScramKeys = (mechanism, saltedPassword) =>
  scramServerKeys(mechanism === ScramMechanismId.SCRAM_SHA_512 ? SCRAM_SHA_512 : SCRAM_SHA_256, saltedPassword);
