import type { Clock } from '@skarab/base';
import type { StorePlan } from '../core/topology/plan.ts';

/**
 * How often the schemas are reloaded. A standby holds values written by other members, which may use a newer schema.
 */
const REFRESH_MS = 5000;

/**
 * Loads the schemas that interactive queries need. Only the first query of a store waits for the schemas. Later queries
 * therefore work even while the schema registry is unavailable.
 */
export class QuerySerdes {
  readonly #clock: Clock;
  readonly #known = new Map<StorePlan, { readonly ready: Promise<void>; refreshAtMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Resolves when the store's serdes are ready.
   *
   * @throws the error of a serde, if the schemas have never been loaded successfully.
   */
  prepare(plan: StorePlan): Promise<void> {
    const nowMs = this.#clock.monotonicMs();
    let known = this.#known.get(plan);
    if (known === undefined) {
      known = { ready: load(plan), refreshAtMs: nowMs + REFRESH_MS };
      this.#known.set(plan, known);
      known.ready.catch(() => this.#known.delete(plan));
    } else if (nowMs >= known.refreshAtMs) {
      known.refreshAtMs = nowMs + REFRESH_MS;
      load(plan).catch(() => undefined);
    }
    return known.ready;
  }
}

async function load({ key, value, serdeTopic: topic }: StorePlan): Promise<void> {
  await key.prepareTopic?.({ topic, isKey: true }, 'write');
  await key.prepareTopic?.({ topic, isKey: true }, 'read');
  await value.prepareTopic?.({ topic, isKey: false }, 'read');
}
