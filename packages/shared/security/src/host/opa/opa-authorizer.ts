/**
 * Asks Open Policy Agent whether actions are allowed, and caches its decisions.
 *
 * Cached decisions are returned immediately, others as promises. Requests about the same action share one query. Failed
 * queries are not cached.
 * Source: org.openpolicyagent.kafka.OpaAuthorizer 1.5.1, whose cache key is also only the principal, the address and
 * the action.
 */
import { type Clock, ConcurrencyLimit, type Logger, StateError, stackOf } from '@skarab/base';
import type { AccessDecision, Action, Authorizer } from '../../authorizer.ts';
import { formatPrincipal } from '../../principal.ts';
import { DecisionCache } from './decision-cache.ts';
import { type PolicyQuery, policyInput } from './policy-input.ts';

/** The authorizer's counters, which the caller may sum over several authorizers. */
export interface OpaMetrics {
  onDecided(isAllowed: boolean): void;
  onQuery(): void;
  onFailedQuery(): void;
}

interface OpaAuthorizerOptions {
  /** Resolves with the policy's decision about an input document. */
  readonly query: (input: object) => Promise<boolean>;
  /** The principals that may perform every operation without a query, in the form `User:alice`. */
  readonly superUsers: ReadonlySet<string>;
  /** The decision if a query fails. */
  readonly allowsOnError: boolean;
  readonly cache: { readonly maxSize: number; readonly lifetimeMs: number };
  readonly metrics: OpaMetrics;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The maximum number of concurrent queries. Further queries are queued. */
const MAX_RUNNING_QUERIES = 32;
/**
 * Beyond this many pending queries, new ones fail. The limit is high, because a client that lists thousands of topics
 * causes a query for each.
 */
const MAX_PENDING_QUERIES = 200_000;
/**
 * A query fails once it has been queued for longer than this, so that requests get a response even while OPA is
 * unresponsive.
 */
const MAX_WAIT_MS = 10_000;
/** Failed queries are logged at most once in this interval. */
const FAILURE_LOG_INTERVAL_MS = 10_000;

export class OpaAuthorizer implements Authorizer {
  readonly reasonAgainstAcls = 'ACLs have no effect, because Open Policy Agent authorizes requests';
  readonly isRemote = true;
  readonly #options: OpaAuthorizerOptions;
  readonly #cache: DecisionCache;
  readonly #pending = new Map<string, Promise<boolean>>();
  readonly #queries = new ConcurrencyLimit(MAX_RUNNING_QUERIES);
  #nextFailureLogMs = 0;
  #failures = 0;

  constructor(options: OpaAuthorizerOptions) {
    this.#options = options;
    this.#cache = new DecisionCache(options.cache.maxSize, options.cache.lifetimeMs);
  }

  authorize(action: Action): AccessDecision {
    return this.#decide(action);
  }

  authorizeByResourceType(action: Omit<Action, 'resourceName'>): AccessDecision {
    return this.#decide({ ...action, resourceName: undefined });
  }

  #decide(question: PolicyQuery): AccessDecision {
    const { superUsers, clock, metrics } = this.#options;
    const principal = formatPrincipal(question.principal);
    const { host, operation, resourceType, resourceName, audit } = question;
    const key = JSON.stringify([principal, host, operation, resourceType, resourceName, audit]);
    const known = superUsers.has(principal) || this.#cache.get(key, clock.monotonicMs());
    if (known === undefined) return this.#pending.get(key) ?? this.#query(key, question);
    metrics.onDecided(known);
    return known;
  }

  #query(key: string, question: PolicyQuery): AccessDecision {
    const { allowsOnError, clock, metrics } = this.#options;
    if (this.#pending.size >= MAX_PENDING_QUERIES) {
      this.#onFailure(new Error('too many queries at the same time'));
      return allowsOnError;
    }

    metrics.onQuery();
    const decision = this.#ask(question).then(
      (isAllowed) => {
        this.#cache.set(key, isAllowed, clock.monotonicMs());
        return isAllowed;
      },
      (error: unknown) => {
        this.#onFailure(error);
        return allowsOnError;
      },
    );

    const settled = decision.then((isAllowed) => {
      this.#pending.delete(key);
      metrics.onDecided(isAllowed);
      return isAllowed;
    });
    this.#pending.set(key, settled);
    return settled;
  }

  /** Sends a query as soon as fewer than `MAX_RUNNING_QUERIES` queries are running. */
  #ask(question: PolicyQuery): Promise<boolean> {
    const { query, clock } = this.#options;
    const startMs = clock.monotonicMs();
    return this.#queries.run(() => {
      if (clock.monotonicMs() - startMs > MAX_WAIT_MS) throw new StateError('too many queries are waiting');
      return query(policyInput(question));
    });
  }

  #onFailure(error: unknown): void {
    const { allowsOnError, clock, metrics, logger } = this.#options;
    metrics.onFailedQuery();
    this.#failures++;
    if (clock.monotonicMs() < this.#nextFailureLogMs) return;
    this.#nextFailureLogMs = clock.monotonicMs() + FAILURE_LOG_INTERVAL_MS;
    const outcome = allowsOnError ? 'allowed' : 'denied';
    const fields = { failures: this.#failures, error: stackOf(error) };
    logger.warn(fields, `cannot query Open Policy Agent; actions without a known decision are ${outcome}`);
    this.#failures = 0;
  }
}
