/**
 * The public keys of an identity provider (JWKS), from a URL or a file.
 *
 * The keys are loaded in these cases:
 * - At the first authentication.
 * - When they are older than the refresh interval.
 * - When a token names an unknown key.
 *
 * Authentications wait until the keys are loaded. While the provider is unreachable, the last known keys remain in
 * use. Source: org.apache.kafka.common.security.oauthbearer.internals.secured.RefreshingHttpsJwks.
 */

import { Buffer } from 'node:buffer';
import type { webcrypto } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { backoffMs, type Clock, crypto, getOrInsert, type Logger } from '@skarab/base';
import { redact } from '@skarab/config';
import type { JSONWebKeySet, JWTVerifyGetKey } from 'jose';
import type { ProviderFetch } from './provider-fetch.ts';

export interface KeySetOptions {
  /** The location of the JWKS: an http, https or file URL. */
  readonly url: URL;
  readonly fetch: ProviderFetch;
  readonly refreshMs: number;
  /**
   * The backoff after a failed load, which starts at `initialMs` and doubles. `maxMs` is also the minimum interval
   * between the reloads that unknown keys trigger.
   */
  readonly retry: { readonly initialMs: number; readonly maxMs: number };
  readonly clock: Clock;
  readonly logger: Logger;
}

const TIMEOUT_MS = 10_000;
/** How long an authentication waits for a key reload if the previous load failed. */
const OUTAGE_WAIT_MS = 1000;

export class KeySet {
  readonly #options: KeySetOptions;
  #keys: JWTVerifyGetKey | undefined;
  #loadedAtMs = Number.NEGATIVE_INFINITY;
  #attemptedAtMs = Number.NEGATIVE_INFINITY;
  #failures = 0;
  #loading: Promise<void> | undefined;
  #refreshing: Promise<void> | undefined;
  /** The fingerprints of the keys that the provider publishes. See `numberOf`. */
  #numbers: ReadonlySet<string> = new Set();
  readonly #numbersOfKeys = new WeakMap<object, string>();

  constructor(options: KeySetOptions) {
    this.#options = options;
  }

  /**
   * Finds the key that signed a token.
   *
   * @throws the errors of jose.
   * @throws the error of the last load, if no keys have been loaded yet.
   */
  readonly find: JWTVerifyGetKey = async (header, token) => {
    const { errors } = await import('jose');
    if (this.#keys === undefined) await this.#load();
    else if (this.#isStale) await this.#awaitRefresh();
    try {
      return await this.#keys!(header, token);
    } catch (error) {
      if (!(error instanceof errors.JWKSNoMatchingKey) || this.#isPausing) throw error;
      await this.#load();
      return this.#keys!(header, token);
    }
  };

  /**
   * Whether a key that `find` has returned is still among the provider's last known keys. If those keys are stale, this
   * reloads them in the background.
   */
  isPublished(key: object): boolean {
    if (this.#isStale) void this.#refresh();
    const exported = () =>
      crypto()
        .KeyObject.from(key as webcrypto.CryptoKey)
        .export({ format: 'jwk' });
    return this.#numbers.has(getOrInsert(this.#numbersOfKeys, key, () => numberOf(exported())));
  }

  get #isStale(): boolean {
    const { clock, refreshMs } = this.#options;
    return clock.monotonicMs() - this.#loadedAtMs >= refreshMs && !(this.#failures > 0 && this.#isPausing);
  }

  get #isPausing(): boolean {
    const { retry, clock } = this.#options;
    const pauseMs = this.#failures === 0 ? retry.maxMs : backoffMs(retry, this.#failures);
    return this.#loading === undefined && clock.monotonicMs() - this.#attemptedAtMs < pauseMs;
  }

  async #awaitRefresh(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = this.#failures > 0 ? this.#options.clock.after(OUTAGE_WAIT_MS, resolve) : undefined;
    await Promise.race([this.#refresh(), promise]);
    timer?.cancel();
  }

  /** Reloads the keys. The promise never rejects. */
  #refresh(): Promise<void> {
    const { url, logger } = this.#options;
    this.#refreshing ??= this.#load()
      .catch((error: unknown) =>
        logger.warn(
          { url: redact(url.href), error: redact(String(error)) },
          'cannot refresh the keys that verify OAuth tokens',
        ),
      )
      .finally(() => {
        this.#refreshing = undefined;
      });
    return this.#refreshing;
  }

  #load(): Promise<void> {
    this.#loading ??= this.#read().finally(() => {
      this.#loading = undefined;
    });
    return this.#loading;
  }

  async #read(): Promise<void> {
    const { url, fetch, clock } = this.#options;
    this.#attemptedAtMs = clock.monotonicMs();
    try {
      const { createLocalJWKSet } = await import('jose');
      const published = await (url.protocol === 'file:' ? fromFile(url) : fromServer(url, fetch));
      this.#keys = createLocalJWKSet(published);
      this.#numbers = new Set(published.keys.map(numberOf));
    } catch (error) {
      this.#failures++;
      throw error;
    }
    this.#loadedAtMs = clock.monotonicMs();
    this.#failures = 0;
  }
}

/**
 * Returns a fingerprint of a JWK: its public value, such as the RSA modulus. It identifies the key regardless of its
 * key ID and padding.
 */
function numberOf({ n, x, pub }: { readonly n?: unknown; readonly x?: unknown; readonly pub?: unknown }): string {
  return Buffer.from(String(n ?? x ?? pub), 'base64url')
    .toString('hex')
    .replace(/^0+/, '');
}

async function fromFile(url: URL): Promise<JSONWebKeySet> {
  return JSON.parse(await readFile(url, 'utf8')) as JSONWebKeySet;
}

async function fromServer(url: URL, fetch: ProviderFetch): Promise<JSONWebKeySet> {
  const response = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  if (!response.ok) throw new Error(`${url.origin}${url.pathname} responded with status ${response.status}`);
  return (await response.json()) as JSONWebKeySet;
}
