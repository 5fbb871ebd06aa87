/**
 * Kafka clients by the credentials of callers, so that the ACLs of the cluster decide what each caller may do.
 *
 * The gateway passes on the password or token of a caller, or logs in with a delegation token for its name. Unless it may do either, callers share the
 * clients of the gateway itself, which `ANONYMOUS_CALLER` stands for.
 */

import { createHash } from 'node:crypto';
import type { Clock, Logger, Timer } from '@skarab/base';
import type { Kafka, SaslOptions } from '@skarab/client';
import { ANONYMOUS_CALLER, type Caller, type CallerCredentials, HttpError } from '@skarab/http';
import { formatPrincipal } from '@skarab/security';
import { CallerClient, type KafkaCluster } from './caller-client.ts';
import { CallerTokens, type TokenMechanism } from './caller-tokens.ts';
import { DelegatedLogin } from './delegated-login.ts';
import { LatestToken } from './latest-token.ts';
import { hasPlace } from './reserved-places.ts';

/** How callers with a password log in to Kafka. */
export type PasswordMechanism = 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512';

export interface CallerClientsOptions {
  readonly cluster: KafkaCluster;
  /** Undefined if callers with a password use the login of the gateway. */
  readonly passwordMechanism: PasswordMechanism | undefined;
  /** Whether tokens of callers are passed to Kafka. */
  readonly passesTokens: boolean;
  /** How the gateway logs in with delegation tokens, in the names of callers whose credentials it does not pass on. Undefined if it does not. */
  readonly tokenMechanism?: TokenMechanism | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Default: 1000. */
  readonly maxCallers?: number | undefined;
}

/** For clients that outlive the request that has opened them. */
export interface LastingLogin {
  readonly kafka: Kafka;
  /** Call this with each further request of the same principal, whose token may be newer. */
  renew(caller: Caller): void;
}

interface Login {
  /** Identifies it; a hash if the login is secret. */
  readonly key: string;
  readonly open: () => SaslOptions | DelegatedLogin;
}

interface Entry {
  readonly client: CallerClient;
  /** One user can have any number of tokens, and each has an entry. */
  readonly user: string;
  /** Only with a delegation token. */
  readonly delegated: DelegatedLogin | undefined;
  usedMs: number;
}

const MAX_CALLERS = 1000;
/** Longer than any call of a client takes, so that none is interrupted. */
const IDLE_MS = 180_000;

export class CallerClients {
  readonly #options: CallerClientsOptions;
  /** By the key of the login; the least recently used one first. */
  readonly #entries = new Map<string, Entry>();
  readonly #own: CallerClient;
  readonly #tokens: CallerTokens | undefined;
  #timer: Timer | undefined;
  /** Clients that are being closed, which still use those of the gateway. */
  readonly #closing = new Set<Promise<void>>();

  constructor(options: CallerClientsOptions) {
    this.#options = options;
    this.#own = new CallerClient(options.cluster);
    const { tokenMechanism: mechanism, clock, logger } = options;
    const { kafka } = options.cluster;
    this.#tokens = mechanism && new CallerTokens({ mechanism, kafka, admin: () => this.#own.admin(), clock, logger });
  }

  /** Errors: HttpError 503 if there are too many callers at once, 403 if Kafka does not take their credentials. */
  of(caller: Caller): CallerClient {
    const login = this.#loginOf(caller);
    if (login === undefined) return this.#own;
    const { key } = login;
    const entry = this.#entries.get(key) ?? this.#open(formatPrincipal(caller.principal), login.open());
    entry.usedMs = this.#options.clock.monotonicMs();
    this.#entries.delete(key);
    this.#entries.set(key, entry);
    return entry.client;
  }

  /** Errors: as of `of`. */
  lastingLoginOf(caller: Caller): LastingLogin {
    const { cluster, passesTokens, clock } = this.#options;
    if (caller.credentials?.kind !== 'token' || !passesTokens) return { kafka: this.of(caller).kafka, renew: () => {} };
    const latest = new LatestToken(caller.credentials.token, clock);
    return {
      kafka: cluster.kafka.withLogin({ mechanism: 'OAUTHBEARER', token: () => latest.get() }),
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
    // It has ended the delegation tokens.
    await this.#own.close();
  }

  /** Returns undefined for the login of the gateway. Errors: HttpError 403 if the cluster takes other credentials, since the gateway may do more. */
  #loginOf(caller: Caller): Login | undefined {
    const { principal, credentials } = caller;
    const { passwordMechanism: mechanism, passesTokens, clock } = this.#options;
    const tokens = this.#tokens;
    if (credentials?.kind === 'password' && mechanism !== undefined) {
      const { username, password } = credentials;
      return { key: hashOf(credentials), open: () => ({ mechanism, username, password }) };
    }
    if (credentials?.kind === 'token' && passesTokens) {
      const token = (): Promise<string> => Promise.resolve(credentials.token);
      return { key: hashOf(credentials), open: () => ({ mechanism: 'OAUTHBEARER', token }) };
    }
    if (tokens !== undefined && caller !== ANONYMOUS_CALLER) {
      const owner = formatPrincipal(principal);
      return {
        key: owner,
        open: () => new DelegatedLogin({ owner, tokens, clock, onFailed: () => this.#discard(owner) }),
      };
    }
    if (caller === ANONYMOUS_CALLER || (mechanism === undefined && !passesTokens)) return undefined;
    throw new HttpError(403, `the gateway cannot log in to Kafka with a ${credentials?.kind ?? 'certificate'}`);
  }

  #open(user: string, login: SaslOptions | DelegatedLogin): Entry {
    const { cluster, maxCallers = MAX_CALLERS } = this.#options;
    const countOwn = (): number => [...this.#entries.values()].filter((entry) => entry.user === user).length;
    const hasRoom = (): boolean => hasPlace(maxCallers, this.#entries.size, countOwn);
    if (!hasRoom()) this.#closeIdle();
    if (!hasRoom()) throw new HttpError(503, 'too many callers', { 'retry-after': '60' });
    this.#timer ??= this.#startTimer();
    const { kafka, producers, admins } = cluster;
    const own = kafka.withLogin(login);
    const sameOr = (other: typeof kafka): typeof kafka => (other === kafka ? own : other.withLogin(login));
    return {
      client: new CallerClient({ kafka: own, producers: sameOr(producers), admins: sameOr(admins) }),
      delegated: login instanceof DelegatedLogin ? login : undefined,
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
