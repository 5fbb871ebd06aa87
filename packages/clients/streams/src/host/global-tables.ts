/** Loads all partitions of the global tables before any task runs, and then keeps them up to date. */
import { KafkaError, sleep } from '@skarab/base';
import type { StorePlan } from '../core/topology/plan.ts';
import type { RestoreEnd } from './changelog-reader.ts';
import type { MemberDependencies } from './member-dependencies.ts';
import { attemptWithState } from './restore-retries.ts';
import type { StoreState, TaskState } from './task-state.ts';

/** How long to wait for the metadata of a global table's topic before reporting it as missing. */
const TOPIC_TIMEOUT_MS = 3000;
/** How often to check whether that topic still exists, and whether it has more partitions. */
const WATCH_MS = 3000;

export class GlobalTables {
  readonly #dependencies: MemberDependencies;
  readonly #loaded = new Map<string, TaskState>();

  constructor(dependencies: MemberDependencies, signal: AbortSignal) {
    this.#dependencies = dependencies;
    for (const plan of dependencies.plan.globalStores)
      void attemptWithState(
        dependencies,
        {
          name: `global-${plan.name}`,
          plans: [plan],
          attempt: (state, attemptSignal) => this.#load(plan, state!, attemptSignal),
          onCorrupted: (error) => this.#loaded.delete(plan.name) && dependencies.interrupt(error),
        },
        signal,
      );
  }

  get isLoaded(): boolean {
    return this.#loaded.size === this.#dependencies.plan.globalStores.length;
  }

  /** The first error that occurred while reading a global store, if there was one. */
  get failure(): Error | undefined {
    for (const { failure } of this.#loaded.values()) if (failure !== undefined) return failure;
    return undefined;
  }

  /** Returns the store of a global table, or undefined while it is still being loaded. */
  store(name: string): StoreState | undefined {
    return this.#loaded.get(name)?.stores.get(name);
  }

  /**
   * Checks that the topics of the global tables exist. Other errors are ignored here, because loading the tables
   * handles them.
   *
   * @throws KafkaError if a topic is missing.
   */
  async checkTopics(): Promise<void> {
    await Promise.all(this.#dependencies.plan.globalStores.map((plan) => this.#checkTopic(plan)));
  }

  /** Returns the topic's partition count, or 0 if the brokers cannot tell now. */
  #checkTopic(plan: StorePlan): Promise<number> {
    return this.#partitionCountOf(plan).catch((error: KafkaError) => {
      if (error.code === 'MISSING_SOURCE_TOPICS') throw error;
      return 0;
    });
  }

  #partitionCountOf({ changelog }: StorePlan): Promise<number> {
    return this.#dependencies.changelogReader
      .partitionCountOf(changelog!, TOPIC_TIMEOUT_MS)
      .catch((error: KafkaError) => {
        if (error.code !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error;
        const text = `the topic ${changelog} of a global table is missing (create it, or check its name)`;
        throw new KafkaError('MISSING_SOURCE_TOPICS', `cannot run ${this.#dependencies.plan.applicationId}: ${text}`);
      });
  }

  async #load(plan: StorePlan, state: TaskState, signal: AbortSignal): Promise<void> {
    const { changelogReader, wake } = this.#dependencies;
    const store = state.stores.get(plan.name)!;
    const restore = (from: number, to: number, end: RestoreEnd): Promise<void>[] =>
      Array.from({ length: to - from }, (_, index) =>
        changelogReader.restore({ state, store, partition: from + index }, end, signal),
      );

    let count = await this.#partitionCountOf(plan);
    await Promise.all(restore(0, count, 'stable'));
    this.#loaded.set(plan.name, state);
    wake();

    const failed = Promise.withResolvers<never>();
    for (let followed = 0; ; ) {
      for (const following of restore(followed, count, 'never')) following.catch(failed.reject);
      followed = count;
      count = await Promise.race([failed.promise, this.#untilGrown(plan, count, signal)]);
    }
  }

  /**
   * Resolves with the topic's partition count once that is above `count`. Fetches just retry if the topic is deleted,
   * so the table would silently keep its last rows.
   *
   * @throws KafkaError if the topic is missing.
   * @throws the signal's abort reason.
   */
  async #untilGrown(plan: StorePlan, count: number, signal: AbortSignal): Promise<number> {
    const { context, changelogReader } = this.#dependencies;
    for (;;) {
      await sleep(context.clock, WATCH_MS, signal);
      signal.throwIfAborted();
      await changelogReader.refreshMetadata();
      const now = await this.#checkTopic(plan);
      if (now > count) return now;
    }
  }
}
