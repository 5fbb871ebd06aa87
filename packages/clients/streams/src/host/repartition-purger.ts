/**
 * Deletes records from repartition topics once they are processed and committed. These topics cannot use time-based
 * retention, because their records may have arbitrarily old timestamps.
 */
import { type Clock, messageOf, partitionName, type Timer } from '@skarab/base';
import { type Admin, type Cluster, createAdmin, type OffsetToCommit } from '@skarab/client';
import type { MemberDependencies } from './member-dependencies.ts';

const TIMEOUT_MS = 5000;

export class RepartitionPurger {
  readonly #cluster: Cluster;
  readonly #dependencies: MemberDependencies;
  readonly #clock: Clock;
  readonly #topics: ReadonlySet<string>;
  readonly #pending = new Map<string, OffsetToCommit>();
  #admin: Admin | undefined;
  #timer: Timer | undefined;
  #purged: Promise<void> = Promise.resolve();

  constructor(cluster: Cluster, dependencies: MemberDependencies) {
    const sources = dependencies.plan.subtopologies.flatMap(({ repartitionSources }) => repartitionSources);
    this.#cluster = cluster;
    this.#dependencies = dependencies;
    this.#clock = dependencies.context.clock;
    this.#topics = new Set(sources.map(({ name }) => name));
  }

  onCommitted(offsets: readonly OffsetToCommit[]): void {
    for (const offset of offsets) if (this.#topics.has(offset.topic)) this.#pending.set(partitionName(offset), offset);
    if (this.#pending.size > 0)
      this.#timer ??= this.#clock.after(this.#dependencies.config.purgeIntervalMs, () => void this.#purge());
  }

  /** Stops purging. After a clean shutdown, it first purges once more. Never rejects. */
  async close(isClean: boolean): Promise<void> {
    this.#timer?.cancel();
    if (isClean) await this.#purge();
    await this.#admin?.close();
  }

  /**
   * Deletes the records below the committed offsets. A failure is only reported, because a later purge also covers
   * these records.
   */
  #purge(): Promise<void> {
    this.#timer = undefined;
    this.#purged = this.#purged.then(async () => {
      const points = [...this.#pending.values()].map(({ topic, partition, offset }) => ({
        topic,
        partition,
        before: offset,
      }));
      if (points.length === 0) return;
      this.#pending.clear();
      try {
        this.#admin ??= createAdmin(this.#cluster, {
          clientId: `${this.#dependencies.context.settings.clientId}-admin`,
        });
        await this.#admin.deleteRecords(points, { timeoutMs: TIMEOUT_MS });
      } catch (error) {
        const message = `cannot purge the repartition topics now: ${messageOf(error)}`;
        this.#dependencies.telemetry.report({ type: 'waiting', message });
      }
    });
    return this.#purged;
  }
}
