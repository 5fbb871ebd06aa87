/**
 * Decides whether a store may have missed tombstones (compare KIP-1259).
 *
 * Suppose that a store has the key `eve` at offset 100, and its member is stopped. A tombstone for `eve` is appended at
 * offset 120. Compaction removes it after `delete.retention.ms`. Reading on from offset 100 would keep `eve` for ever.
 *
 * That needs two things: offsets after the checkpoint are missing from the log, and the store was last at the end of
 * the log at least `delete.retention.ms` ago. So an old store is kept if nothing that it lacks was compacted, and a
 * young one is kept in any case.
 */
import { KafkaError } from '@skarab/base';
import { type Cluster, createAdmin } from '@skarab/client';
import { type ClientContext, nameOf } from '@skarab/client/internal';
import { CorruptedStateError } from '../engines/engine.ts';
import type { Checkpoint } from './task-state.ts';

/** The part of `delete.retention.ms` that is trusted. The rest is a margin for clocks that differ. */
const TRUSTED_PART = 0.9;
/** How long a topic's `delete.retention.ms` is cached. */
const MAX_AGE_MS = 60_000;

export class TombstoneCheck {
  readonly #cluster: Cluster;
  readonly #context: ClientContext;
  readonly #retentions = new Map<string, { readonly ms: Promise<number | undefined>; readonly untilMs: number }>();

  constructor(cluster: Cluster, context: ClientContext) {
    this.#cluster = cluster;
    this.#context = context;
  }

  /**
   * Call this when offsets after the checkpoint are missing from the log.
   *
   * @throws CorruptedStateError if tombstones may be among them.
   * @throws KafkaError, which is retriable.
   */
  async onGap(topic: string, { partition, syncedAtMs = Number.NEGATIVE_INFINITY }: Checkpoint): Promise<void> {
    const ageMs = Math.abs(this.#context.clock.nowMs() - syncedAtMs);
    const retentionMs = await this.#retentionOf(topic);
    if (retentionMs !== undefined && ageMs < retentionMs * TRUSTED_PART) return;
    const reason =
      retentionMs === undefined
        ? 'its delete.retention.ms cannot be read without an ACL for DESCRIBE_CONFIGS'
        : `the local state is older than its delete.retention.ms of ${retentionMs}`;
    throw new CorruptedStateError(
      `${nameOf({ topic, partition })} may have lost tombstones in a compaction, and ${reason}`,
    );
  }

  #retentionOf(topic: string): Promise<number | undefined> {
    const nowMs = this.#context.clock.monotonicMs();
    const known = this.#retentions.get(topic);
    if (known !== undefined && nowMs < known.untilMs) return known.ms;
    const ms = this.#describe(topic);
    this.#retentions.set(topic, { ms, untilMs: nowMs + MAX_AGE_MS });
    ms.catch(() => this.#retentions.delete(topic));
    return ms;
  }

  /** Resolves with undefined if the brokers do not tell. */
  async #describe(topic: string): Promise<number | undefined> {
    const { clientId, requestTimeoutMs: timeoutMs } = this.#context.settings;
    await using admin = createAdmin(this.#cluster, { clientId });
    try {
      const { configs } = await admin.describeConfigs({ type: 'TOPIC', name: topic }, { timeoutMs });
      const value = configs.find(({ name }) => name === 'delete.retention.ms')?.value;
      return value == null ? undefined : Number(value);
    } catch (error) {
      if (error instanceof KafkaError && !error.retriable) return undefined;
      throw error;
    }
  }
}
