/** Loads all partitions of the global tables before any task runs, and then keeps them up to date. */
import { KafkaError } from '@skarab/base';
import type { StorePlan } from '../core/topology/plan.ts';
import type { MemberParts } from './member-parts.ts';
import { attemptWithState } from './state-attempts.ts';
import type { StoreState, TaskState } from './task-state.ts';

/** How long to wait for the metadata of a global table's topic before reporting it as missing. */
const TOPIC_TIMEOUT_MS = 3000;

export class GlobalTables {
  readonly #parts: MemberParts;
  readonly #loaded = new Map<string, TaskState>();

  constructor(parts: MemberParts, signal: AbortSignal) {
    this.#parts = parts;
    for (const plan of parts.plan.globalStores)
      void attemptWithState(
        parts,
        {
          name: `global-${plan.name}`,
          plans: [plan],
          attempt: (state, attemptSignal) => this.#load(plan, state!, attemptSignal),
          onDamaged: (error) => this.#loaded.delete(plan.name) && parts.interrupt(error),
        },
        signal,
      );
  }

  get isLoaded(): boolean {
    return this.#loaded.size === this.#parts.plan.globalStores.length;
  }

  /** The first error that occurred while reading a global store, if there was one. */
  get failure(): Error | undefined {
    for (const { failure } of this.#loaded.values()) if (failure !== undefined) return failure;
    return undefined;
  }

  /** Returns undefined while the table is being loaded. */
  store(name: string): StoreState | undefined {
    return this.#loaded.get(name)?.stores.get(name);
  }

  /** Checks that the topics of the global tables exist. Other errors are ignored here, because loading the tables handles them. Errors: `KafkaError` if a topic is missing. */
  async checkTopics(): Promise<void> {
    const check = (plan: StorePlan) =>
      this.#partitionCountOf(plan).catch((error: KafkaError) => {
        if (error.code === 'MISSING_SOURCE_TOPICS') throw error;
      });
    await Promise.all(this.#parts.plan.globalStores.map(check));
  }

  #partitionCountOf({ changelog }: StorePlan): Promise<number> {
    return this.#parts.restorer.partitionCountOf(changelog!, TOPIC_TIMEOUT_MS).catch((error: KafkaError) => {
      if (error.code !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error;
      const text = `the topic ${changelog} of a global table is missing (create it, or check its name)`;
      throw new KafkaError('MISSING_SOURCE_TOPICS', `cannot run ${this.#parts.plan.applicationId}: ${text}`);
    });
  }

  async #load(plan: StorePlan, state: TaskState, signal: AbortSignal): Promise<void> {
    const { restorer, wake } = this.#parts;
    const store = state.stores.get(plan.name)!;
    const length = await this.#partitionCountOf(plan);
    const changelogs = Array.from({ length }, (_, partition) => ({ state, store, partition }));
    await Promise.all(changelogs.map((changelog) => restorer.restore(changelog, 'stable', signal)));
    this.#loaded.set(plan.name, state);
    wake();
    await Promise.all(changelogs.map((changelog) => restorer.restore(changelog, 'never', signal)));
  }
}
