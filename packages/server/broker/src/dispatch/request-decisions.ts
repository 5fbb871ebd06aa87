/**
 * The decisions of a remote authorizer about one request.
 *
 * Handlers are synchronous until they have authorized the request, so they cannot wait for a decision. Instead, an
 * unknown decision ends the handler with `DecisionPending`, and `runHandler` calls the handler again once the decision
 * is known. Each decision is kept until the end of the request, even if the authorizer has evicted it from its cache.
 */
import { KafkaError } from '@skarab/base';
import type { AccessDecision, Action, Authorizer } from '@skarab/security';

/** Thrown when a handler checks a permission that the remote authorizer has not decided yet. */
export class DecisionPending extends KafkaError {
  override readonly name = 'DecisionPending';
  /** Resolves when the authorizer has decided. Never rejects. */
  readonly decided: Promise<void>;

  constructor(decided: Promise<void>) {
    super('DECISION_PENDING', 'the authorizer has not decided yet', { retriable: true });
    this.decided = decided;
  }
}

type AnyAction = Omit<Action, 'resourceName'> & { readonly resourceName?: string };

export class RequestDecisions implements Authorizer {
  readonly #remote: Authorizer;
  readonly #known = new Map<string, boolean>();
  /** A promise for each pending decision, because a handler may request the same decision many times while it waits. */
  readonly #pending = new Map<string, Promise<void>>();

  constructor(remote: Authorizer) {
    this.#remote = remote;
  }

  /** @throws DecisionPending */
  authorize(action: Action): boolean {
    return this.#decide(action, () => this.#remote.authorize(action));
  }

  /** @throws DecisionPending */
  authorizeByResourceType(action: Omit<Action, 'resourceName'>): boolean {
    return this.#decide(action, () => this.#remote.authorizeByResourceType(action));
  }

  /**
   * Requests the decision about an action, and resolves once it has arrived. Returns undefined if the decision is
   * already known.
   */
  whenDecided(action: Action): Promise<void> | undefined {
    return this.#fetch(keyOf(action), () => this.#remote.authorize(action));
  }

  #decide(action: AnyAction, decide: () => AccessDecision): boolean {
    const key = keyOf(action);
    const pending = this.#fetch(key, decide);
    if (pending !== undefined) throw new DecisionPending(pending);
    return this.#known.get(key) === true;
  }

  #fetch(key: string, decide: () => AccessDecision): Promise<void> | undefined {
    if (this.#known.has(key)) return undefined;
    const pending = this.#pending.get(key);
    if (pending !== undefined) return pending;
    const decision = decide();
    if (typeof decision === 'boolean') {
      this.#known.set(key, decision);
      return undefined;
    }
    const decided = decision.then((isAllowed) => void this.#known.set(key, isAllowed));
    this.#pending.set(key, decided);
    return decided;
  }
}

function keyOf({ operation, resourceType, resourceName, audit }: AnyAction): string {
  return `${operation} ${resourceType} ${audit} ${resourceName === undefined ? '' : `:${resourceName}`}`;
}
