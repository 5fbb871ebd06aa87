/** Reads and writes one partition's upload plan (see core/plan.ts), which is stored in the bucket. */
import { ConcurrencyLimit, NewerFormatError } from '@skarab/base';
import { PermanentError, type TopicPartition } from '@skarab/connector';
import { type ObjectStore, ObjectStoreError } from '@skarab/object-store';
import { keyOf } from './core/partition-files.ts';
import { decodePlan, encodePlan, type Plan, type RecoveredPlan } from './core/plan.ts';
import type { S3Settings } from './s3-settings.ts';

/** The object store client and connector identity that all bucket operations need. */
export interface Bucket {
  readonly store: ObjectStore;
  readonly settings: S3Settings;
  /** The name of the connector. */
  readonly name: string;
}

/** The maximum number of concurrent requests that check whether a plan's files exist. */
const MAX_LOOKUPS = 16;

export class PlanStore {
  readonly #bucket: Bucket;
  readonly #key: string;
  /** The version (ETag) of the plan object when it was last read or written, or null if it did not exist. */
  #version: string | null = null;

  /** Plans are stored under `_plans`. Hive, Spark and Athena ignore directories that start with an underscore. */
  constructor(bucket: Bucket, { topic, partition }: TopicPartition) {
    this.#bucket = bucket;
    this.#key = keyOf(
      bucket.settings,
      '_plans',
      `connector=${encodeURIComponent(bucket.name)}`,
      `${topic}-${partition}`,
    );
  }

  /**
   * Reads the stored plan, and checks which of its files exist.
   *
   * @throws ObjectStoreError
   * @throws PermanentError if the plan cannot be parsed.
   */
  async find(signal: AbortSignal): Promise<RecoveredPlan | undefined> {
    const { store } = this.#bucket;
    const object = await store.get(this.#key, signal);
    this.#version = object?.version ?? null;
    const plan = object && this.#decode(object.bytes);
    if (plan === undefined) return undefined;
    const limit = new ConcurrencyLimit(MAX_LOOKUPS);
    const describe = (key: string) => limit.run(() => store.describe(key, signal));
    const found = await Promise.all(plan.files.map(({ keys }) => Promise.all(keys.map(describe))));
    return { plan, missing: plan.files.filter((_, index) => found[index]!.includes(undefined)) };
  }

  /**
   * Stores a new plan, conditionally on the version that was last seen.
   *
   * @throws ObjectStoreError, with the code CONFLICT if another task has replaced the plan.
   */
  async replace(plan: Plan, signal: AbortSignal): Promise<void> {
    const { store, settings } = this.#bucket;
    const bytes = encodePlan(plan);
    const replaces = settings['enable.conditional.writes'] ? this.#version : undefined;
    try {
      this.#version = (await store.put(this.#key, [bytes], { signal, replaces })).version;
    } catch (error) {
      if (!(error instanceof ObjectStoreError && error.code === 'CONFLICT')) throw error;
      // The conflict may be with our own earlier attempt, whose response was lost. If the stored plan is ours, the
      // write succeeded.
      const stored = await store.get(this.#key, signal);
      if (stored === undefined || !bytes.equals(stored.bytes)) throw error;
      this.#version = stored.version;
    }
  }

  /**
   * Clears the plan after an offset reset, so that records are written again instead of being skipped.
   *
   * @throws ObjectStoreError
   */
  async reset(signal: AbortSignal): Promise<void> {
    await this.#bucket.store.put(this.#key, [encodePlan(undefined)], { signal });
  }

  #decode(bytes: Uint8Array): Plan | undefined {
    try {
      return decodePlan(bytes, this.#key);
    } catch (cause) {
      if (cause instanceof NewerFormatError) throw new PermanentError(cause.message, { cause });
      throw new PermanentError(
        `Cannot read the plan ${this.#key}. If you delete it, the last files may be written twice.`,
        { cause },
      );
    }
  }
}
