/**
 * The client side of SCRAM. It also verifies that the server knows the user's credential.
 *
 * The derived keys are cached for the last salt, so that further connections skip the slow key derivation.
 * Source: org.apache.kafka.common.security.scram.internals.ScramSaslClient.
 */
import { Buffer } from 'node:buffer';
import { crypto, type Random, StateError } from '@skarab/base';
import { hmac, MIN_SCRAM_ITERATIONS, type ScramMechanism, storedKeyOf, xor } from '../core/scram/scram-mechanism.ts';
import { parseServerFinal, parseServerFirst, saslName } from '../core/scram/scram-messages.ts';
import type { SaslClient, SaslClientExchange } from '../sasl-client.ts';
import { saltPassword } from './salt-password.ts';

export interface ScramClientOptions {
  readonly mechanism: ScramMechanism;
  /** The user name, or the token ID for a delegation token. */
  readonly user: string;
  /** The password, or the Base64 HMAC for a delegation token. */
  readonly password: string;
  readonly isToken: boolean;
  readonly random: Random;
}

type SaltPassword = (salt: Uint8Array, iterations: number) => Promise<Uint8Array>;

const NONCE_BYTES = 18;

export function scramClient(options: ScramClientOptions): SaslClient {
  const { mechanism, password } = options;
  let last: { readonly key: string; readonly salted: Promise<Uint8Array> } | undefined;
  const salted: SaltPassword = (salt, iterations) => {
    const key = `${iterations}:${Buffer.from(salt).toString('base64')}`;
    if (last?.key !== key) last = { key, salted: saltPassword(mechanism, password, salt, iterations) };
    return last.salted;
  };
  return { mechanism: mechanism.name, begin: () => newExchange(options, salted) };
}

function newExchange(
  { mechanism, user, isToken, random }: ScramClientOptions,
  salted: SaltPassword,
): SaslClientExchange {
  const nonce = Buffer.from(random.bytes(NONCE_BYTES)).toString('base64url');
  const bare = `n=${saslName(user)},r=${nonce}${isToken ? ',tokenauth=true' : ''}`;
  let serverSignature: Uint8Array | undefined;

  const prove = async (message: string): Promise<Uint8Array> => {
    const first = parseServerFirst(message);
    if (first === undefined || !first.nonce.startsWith(nonce)) throw failure('invalid first message');
    if (first.iterations < MIN_SCRAM_ITERATIONS) throw failure(`only ${first.iterations} iterations`);
    const key = await salted(first.salt, first.iterations);
    const withoutProof = `c=biws,r=${first.nonce}`;
    const signed = `${bare},${message},${withoutProof}`;
    const clientKey = hmac(mechanism, key, 'Client Key');
    const proof = xor(clientKey, hmac(mechanism, storedKeyOf(mechanism, clientKey), signed));
    serverSignature = hmac(mechanism, hmac(mechanism, key, 'Server Key'), signed);
    return Buffer.from(`${withoutProof},p=${Buffer.from(proof).toString('base64')}`);
  };

  let isBegun = false;

  return {
    async respond(challenge) {
      if (!isBegun) {
        isBegun = true;
        return Buffer.from(`n,,${bare}`);
      }
      const message = Buffer.from(challenge).toString();
      if (serverSignature === undefined) return prove(message);
      const final = parseServerFinal(message);
      if ('error' in final) throw failure(final.error);
      const isValid =
        final.signature.length === serverSignature.length && crypto().timingSafeEqual(final.signature, serverSignature);
      if (!isValid) throw failure('invalid server signature');
      return undefined;
    },
  };
}

function failure(reason: string): StateError {
  return new StateError(`SCRAM authentication failed: ${reason}`);
}
