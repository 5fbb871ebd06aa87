/**
 * Keeps separate Kafka clients for each caller's credentials, so that the cluster's ACLs decide what each caller may
 * do.
 *
 * The service either passes on the caller's password or token, or authenticates with a delegation token in the caller's
 * name. If neither is configured, all callers share the service's own clients, which `of(ANONYMOUS_CALLER)` returns.
 */

import { createHash } from 'node:crypto';
import type { Clock, Logger, Random, Timer } from '@skarab/base';
import type { Kafka, SaslOptions } from '@skarab/client';
import { ANONYMOUS_CALLER, type Caller, type CallerCredentials, HttpError } from '@skarab/http';
import { formatPrincipal } from '@skarab/security';
import { CallerClient, type KafkaCluster } from './caller-client.ts';
import { CallerTokens, type TokenMechanism } from './caller-tokens.ts';
import { DelegationTokenSaslClient } from './delegation-token-sasl-client.ts';
import { LatestToken } from './latest-token.ts';
import { hasFreeSlot } from './reserved-slots.ts';

/** The SASL mechanism with which the service passes on a caller's password to Kafka. */
export type PasswordMechanism = 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512';

export interface CallerClientsOptions {
  readonly cluster: KafkaCluster;
  /** The mechanism for passing on passwords, or undefined if they are not passed on. */
  readonly passwordMechanism: PasswordMechanism | undefined;
  /** Whether callers' OAuth tokens are passed on to Kafka with OAUTHBEARER. */
  readonly passesTokens: boolean;
  /**
   * The mechanism for delegation tokens, which serve callers whose credentials are not passed on. Undefined if
   * delegation tokens are not used.
   */
  readonly tokenMechanism?: TokenMechanism | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The maximum number of distinct credentials that have open clients at the same time. Default: 1000. */
  readonly maxCallers?: number | undefined;
}

/**
 * A caller's credentials for Kafka clients that outlive the request that opened them. Such clients may also outlive the
 * caller's OAuth token.
 */
export interface RenewableCredentials {
  readonly kafka: Kafka;
  /** Call this with each later request of the same principal, so that the clients pick up a newer token. */
  renew(caller: Caller): void;
}

interface KafkaCredentials {
  /** Identifies the caller's clients: a hash of the credentials, or the principal if a delegation token is used. */
  readonly key: string;
  readonly open: () => SaslOptions | DelegationTokenSaslClient;
}

interface Entry {
  readonly client: CallerClient;
  /** The caller's principal. One user can have many entries, one for each token. */
  readonly user: string;
  /**
   * The SASL client, if it authenticates with a delegation token. That token must be expired when the entry is closed.
   */
  readonly delegated: DelegationTokenSaslClient | undefined;
  usedMs: number;
}

const MAX_CALLERS = 1000;
/**
 * Clients are closed after this long without use. The time is longer than any call takes, so that no call is
 * interrupted.
 */
const IDLE_MS = 180_000;
/** For this long, `prepare` repeats a refusal without asking Kafka again. */
const REFUSAL_MS = 10_000;

export class CallerClients {
  readonly #options: CallerClientsOptions;
  /** The open clients by their credentials' key, least recently used first. */
  readonly #entries = new Map<string, Entry>();
  readonly #own: CallerClient;
  readonly #tokens: CallerTokens | undefined;
  #timer: Timer | undefined;
  /**
   * The entries that are being closed. They still need the service's own admin client to expire their delegation
   * tokens.
   */
  readonly #closing = new Set<Promise<void>>();
  /** The recent refusals to create a delegation token, by principal. */
  readonly #refusals = new Map<string, { readonly error: HttpError; readonly untilMs: number }>();

  constructor(options: CallerClientsOptions) {
    this.#options = options;
    this.#own = new CallerClient(options.cluster);
    const { tokenMechanism: mechanism, clock, random, logger } = options;
    const { kafka } = options.cluster;
    this.#tokens =
      mechanism && new CallerTokens({ mechanism, kafka, admin: () => this.#own.admin(), clock, random, logger });
  }

  /** The number of distinct credentials that have open clients. */
  get count(): number {
    return this.#entries.size;
  }

  /**
   * Returns the caller's clients.
   *
   * Code path: gateway-request, step 8 — supplies the producer for step 7, authenticated as the caller if the gateway
   * is configured for that.
   *
   * @throws HttpError 503 if there are too many callers.
   * @throws HttpError 403 if the service cannot authenticate to Kafka with this kind of credentials.
   */
  of(caller: Caller): CallerClient {
    const sasl = this.#resolveCredentials(caller);
    if (sasl === undefined) return this.#own;
    const { key } = sasl;
    const entry = this.#entries.get(key) ?? this.#open(formatPrincipal(caller.principal), sasl.open());
    entry.usedMs = this.#options.clock.monotonicMs();
    this.#entries.delete(key);
    this.#entries.set(key, entry);
    return entry.client;
  }

  /**
   * Waits until the caller has a delegation token, if it needs one. Without this call, a failure to create the token
   * closes the caller's clients, whose requests may then fail without its reason.
   *
   * @throws HttpError 403 if this service may not act for the caller.
   * @throws HttpError 503 if the token cannot be created for another reason.
   * @throws the same errors as `of`.
   */
  async prepare(caller: Caller): Promise<void> {
    if (this.#tokens === undefined) return;
    const { clock } = this.#options;
    const owner = formatPrincipal(caller.principal);
    for (const [name, { untilMs }] of this.#refusals) if (untilMs <= clock.monotonicMs()) this.#refusals.delete(name);
    const refusal = this.#refusals.get(owner);
    if (refusal !== undefined) throw refusal.error;

    this.of(caller);
    try {
      await this.#entries.get(owner)?.delegated?.firstToken();
    } catch (error) {
      if (error instanceof HttpError && error.status === 403)
        this.#refusals.set(owner, { error, untilMs: clock.monotonicMs() + REFUSAL_MS });
      throw error;
    }
  }

  /**
   * Returns credentials for long-lived clients, such as a consumer instance.
   *
   * @throws the same errors as `of`.
   */
  renewableCredentialsOf(caller: Caller): RenewableCredentials {
    const { cluster, passesTokens, clock } = this.#options;
    if (caller.credentials?.kind !== 'token' || !passesTokens) return { kafka: this.of(caller).kafka, renew: () => {} };
    const latest = new LatestToken(caller.credentials.token, clock);
    return {
      kafka: cluster.kafka.withSasl({ mechanism: 'OAUTHBEARER', token: () => latest.get() }),
      renew: ({ credentials }) => {
        if (credentials?.kind === 'token') latest.offer(credentials.token);
      },
    };
  }

  async close(): Promise<void> {
    this.#timer?.cancel();
    const entries = [...this.#entries.values()];
    this.#entries.clear();
    await Promise.all([...this.#closing, ...entries.map(close)]);
    // Close the service's own clients last, because they are needed to expire the callers' delegation tokens.
    await this.#own.close();
  }

  /**
   * Returns how to authenticate to Kafka as the caller, or undefined if the caller shares the service's own clients.
   *
   * If the service passes on credentials, a caller with another kind of credentials is rejected. Falling back on the
   * service's own credentials could give the caller more permissions.
   *
   * @throws HttpError 403 if only other kinds of credentials are passed on.
   */
  #resolveCredentials(caller: Caller): KafkaCredentials | undefined {
    const { principal, credentials } = caller;
    const { passwordMechanism: mechanism, passesTokens, clock } = this.#options;
    const tokens = this.#tokens;
    if (credentials?.kind === 'password' && mechanism !== undefined) {
      const { username, password } = credentials;
      return { key: hashOf(credentials), open: () => ({ mechanism, username, password }) };
    }

    if (credentials?.kind === 'token' && passesTokens) {
      const token = credentials.latest ?? (() => Promise.resolve(credentials.token));
      return { key: hashOf(credentials), open: () => ({ mechanism: 'OAUTHBEARER', token }) };
    }

    if (tokens !== undefined && caller !== ANONYMOUS_CALLER) {
      const owner = formatPrincipal(principal);
      return {
        key: owner,
        open: () => new DelegationTokenSaslClient({ owner, tokens, clock, onFailed: () => this.#discard(owner) }),
      };
    }
    if (caller === ANONYMOUS_CALLER || (mechanism === undefined && !passesTokens)) return undefined;
    throw new HttpError(403, `this service cannot authenticate to Kafka with a ${credentials?.kind ?? 'certificate'}`);
  }

  #open(user: string, sasl: SaslOptions | DelegationTokenSaslClient): Entry {
    const { cluster, maxCallers = MAX_CALLERS } = this.#options;
    const countOwn = (): number => [...this.#entries.values()].filter((entry) => entry.user === user).length;
    const hasRoom = (): boolean => hasFreeSlot(maxCallers, this.#entries.size, countOwn);
    if (!hasRoom()) this.#closeIdle();
    if (!hasRoom()) throw new HttpError(503, 'too many callers', { 'retry-after': '60' });
    this.#timer ??= this.#startTimer();
    const { kafka, producers, admins } = cluster;
    const own = kafka.withSasl(sasl);
    const sameOr = (other: typeof kafka): typeof kafka => (other === kafka ? own : other.withSasl(sasl));
    return {
      client: new CallerClient({ kafka: own, producers: sameOr(producers), admins: sameOr(admins) }),
      delegated: sasl instanceof DelegationTokenSaslClient ? sasl : undefined,
      user,
      usedMs: 0,
    };
  }

  #discard(key: string): void {
    const entry = this.#entries.get(key);
    this.#entries.delete(key);
    if (entry === undefined) return;
    const closed = close(entry).finally(() => this.#closing.delete(closed));
    this.#closing.add(closed);
  }

  #startTimer(): Timer {
    return this.#options.clock.after(IDLE_MS / 2, () => {
      this.#closeIdle();
      this.#timer = this.#entries.size === 0 ? undefined : this.#startTimer();
    });
  }

  #closeIdle(): void {
    const idleSinceMs = this.#options.clock.monotonicMs() - IDLE_MS;
    for (const [key, entry] of this.#entries) {
      if (entry.usedMs > idleSinceMs) return;
      this.#discard(key);
    }
  }
}

async function close({ client, delegated }: Entry): Promise<void> {
  await client.close();
  await delegated?.close();
}

function hashOf(credentials: CallerCredentials): string {
  return createHash('sha256').update(JSON.stringify(credentials)).digest('base64');
}
