/**
 * The SCRAM credentials of users and delegation tokens, from the current cluster metadata.
 *
 * The metadata has no SCRAM credential for a token. The credential is derived from the token's HMAC, which serves as
 * the password, and is cached until the token is removed.
 * Source: org.apache.kafka.common.security.scram.internals.ScramServerCallbackHandler,
 * org.apache.kafka.security.DelegationTokenManager.
 */
import { Buffer } from 'node:buffer';
import type { Clock, Random } from '@skarab/base';
import { type MetadataImage, ScramMechanismId, scramKey, type TokenHmac } from '@skarab/metadata';
import {
  MIN_SCRAM_ITERATIONS,
  parsePrincipal,
  type ScramAccount,
  type ScramCredential,
  type ScramMechanism,
  saltPassword,
  scramServerKeys,
  USER_TYPE,
} from '@skarab/security';

export interface ScramAccountsOptions {
  readonly mechanism: ScramMechanism;
  /** Returns the current metadata. */
  readonly image: () => MetadataImage;
  /** Null if delegation tokens are disabled. */
  readonly tokenHmac: TokenHmac | null;
  readonly clock: Clock;
  readonly random: Random;
}

const SALT_BYTES = 16;
/** How many derived token credentials are cached. The least recently used are evicted. */
const MAX_TOKEN_CREDENTIALS = 10_000;

export class ScramAccounts {
  readonly #options: ScramAccountsOptions;
  readonly #tokenCredentials = new Map<string, Promise<ScramCredential>>();

  constructor(options: ScramAccountsOptions) {
    this.#options = options;
  }

  /** Finds a user, or the delegation token with the ID `name`. Calls `onFound` once, synchronously for users. */
  find(name: string, isToken: boolean, onFound: (account: ScramAccount | undefined) => void): void {
    if (!isToken) {
      const credential = this.#userCredential(name);
      // A session is revoked only if its credential is removed. As in JVM Kafka, changing the password does not end
      // sessions, so that passwords can be rotated.
      const isRevoked = (): boolean => this.#userCredential(name) === undefined;
      onFound(credential && { credential, principal: { type: USER_TYPE, name }, isRevoked });
      return;
    }
    void this.#token(name).then(onFound, () => onFound(undefined));
  }

  #userCredential(user: string): ScramCredential | undefined {
    const { mechanism, image } = this.#options;
    const id = mechanism.name === 'SCRAM-SHA-512' ? ScramMechanismId.SCRAM_SHA_512 : ScramMechanismId.SCRAM_SHA_256;
    return image().scram.credentials.get(scramKey(id, user));
  }

  async #token(tokenId: string): Promise<ScramAccount | undefined> {
    const { image, tokenHmac } = this.#options;
    const token = image().delegationTokens.tokens.get(tokenId);
    if (token === undefined || tokenHmac === null) return undefined;
    const lifetimeMs = this.#lifetimeMs(tokenId);
    const owner = parsePrincipal(token.owner);
    if (lifetimeMs <= 0 || owner === undefined) return undefined;
    const credential = await this.#tokenCredential(tokenId, tokenHmac(tokenId));
    const isRevoked = (): boolean => this.#lifetimeMs(tokenId) <= 0;
    return { credential, principal: { ...owner, isTokenAuthenticated: true }, lifetimeMs, isRevoked };
  }

  /** Returns the time until a token expires, or 0 if the token does not exist. */
  #lifetimeMs(tokenId: string): number {
    const { image, clock } = this.#options;
    const token = image().delegationTokens.tokens.get(tokenId);
    return token === undefined ? 0 : Number(token.expirationTimestampMs) - clock.nowMs();
  }

  #tokenCredential(tokenId: string, hmac: Uint8Array): Promise<ScramCredential> {
    const known = this.#tokenCredentials.get(tokenId);
    this.#tokenCredentials.delete(tokenId);
    const credential = known ?? this.#derive(Buffer.from(hmac).toString('base64'));
    this.#tokenCredentials.set(tokenId, credential);
    const [oldest] = this.#tokenCredentials.keys();
    if (this.#tokenCredentials.size > MAX_TOKEN_CREDENTIALS) this.#tokenCredentials.delete(oldest!);
    return credential;
  }

  async #derive(password: string): Promise<ScramCredential> {
    const { mechanism, random } = this.#options;
    const salt = random.bytes(SALT_BYTES);
    const iterations = MIN_SCRAM_ITERATIONS;
    const salted = await saltPassword(mechanism, password, salt, iterations);
    return { salt, iterations, ...scramServerKeys(mechanism, salted) };
  }
}
