/**
 * A bounded cache of authorization decisions that expire. When it is full, the least recently used decision is dropped.
 */

interface CachedDecision {
  readonly isAllowed: boolean;
  readonly expiresMs: number;
}

export class DecisionCache {
  /** The cached decisions, least recently used first. */
  readonly #decisions = new Map<string, CachedDecision>();
  readonly #maxSize: number;
  readonly #lifetimeMs: number;

  constructor(maxSize: number, lifetimeMs: number) {
    this.#maxSize = maxSize;
    this.#lifetimeMs = lifetimeMs;
  }

  get(key: string, nowMs: number): boolean | undefined {
    const decision = this.#decisions.get(key);
    if (decision === undefined) return undefined;
    this.#decisions.delete(key);
    if (decision.expiresMs <= nowMs) return undefined;
    this.#decisions.set(key, decision);
    return decision.isAllowed;
  }

  set(key: string, isAllowed: boolean, nowMs: number): void {
    this.#decisions.delete(key);
    this.#decisions.set(key, { isAllowed, expiresMs: nowMs + this.#lifetimeMs });
    if (this.#decisions.size > this.#maxSize) this.#decisions.delete(this.#decisions.keys().next().value!);
  }
}
