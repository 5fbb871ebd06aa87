/**
 * Records when and why log start offsets have moved, and checks that missing records were deleted legitimately.
 *
 * Only retention or a DeleteRecords request may delete a record. Retention is judged by the topic configuration that
 * the broker had at that moment. Records that a DeleteRecords request has deleted must never come back.
 */
import assert from 'node:assert/strict';
import { ConfigResourceType } from '@skarab/config';
import type { MetadataImage } from '@skarab/metadata';
import type { AcknowledgedRecord } from './acknowledged-record.ts';
import type { SimNode } from './sim-node.ts';

/** A change of the log start offset, on the first node where it happened. */
interface Deletion {
  readonly startOffset: number;
  readonly atMs: number;
  readonly retentionMs: number;
  readonly node: number;
}

/** A topic's retention as known to a node. */
interface KnownRetention {
  readonly image: MetadataImage;
  readonly ms: number;
  readonly beforeMs: number;
  readonly sinceMs: number;
}

/** Time within which a node applies a new configuration after it has received the metadata. */
const APPLY_MS = 500;

export class Deletions {
  readonly #nodes: readonly SimNode[];
  readonly #nowMs: () => number;
  readonly #deletions = new Map<string, Deletion[]>();
  readonly #retentions = new Map<string, KnownRetention>();
  /**
   * For each topic, `#wanted` has the highest offset of any DeleteRecords request, and `#done` the highest offset of an
   * acknowledged one.
   */
  readonly #wanted = new Map<string, number>();
  readonly #done = new Map<string, number>();
  readonly #leaderEpochs = new Map<string, number>();

  constructor(nodes: readonly SimNode[], nowMs: () => number) {
    this.#nodes = nodes;
    this.#nowMs = nowMs;
  }

  /** Starts to observe the first partition of a topic. */
  watch(topic: string): void {
    this.#deletions.set(topic, []);
  }

  /** Called when the deletion of all records before an offset is requested. */
  onWanted(topic: string, offset: number): void {
    this.#wanted.set(topic, Math.max(offset, this.#wanted.get(topic) ?? 0));
  }

  /** Called when the deletion of all records before an offset is acknowledged for all replicas. */
  onDone(topic: string, offset: number): void {
    this.#done.set(topic, Math.max(offset, this.#done.get(topic) ?? 0));
  }

  /**
   * Called after every event.
   *
   * @throws AssertionError if deleted records have come back.
   */
  observe(): void {
    for (const node of this.#nodes) {
      if (node.kafka?.metadata === undefined) continue;
      for (const [topic, deletions] of this.#deletions)
        this.#observe(node, node.kafka.metadata.image, topic, deletions);
    }
  }

  /** @throws AssertionError if a record is missing without a reason. */
  explain(topic: string, { offset, sentMs, value }: AcknowledgedRecord): void {
    const deletion = this.#deletions.get(topic)!.find(({ startOffset }) => startOffset > offset);
    if (deletion === undefined || offset < (this.#wanted.get(topic) ?? 0)) return;
    const ageMs = deletion.atMs - sentMs;
    const { node, retentionMs } = deletion;
    assert.ok(
      ageMs > retentionMs,
      `${value} at ${offset} of ${topic} was acknowledged, but deleted by node ${node} after ${ageMs} ms; retention.ms was ${retentionMs}`,
    );
  }

  #observe(node: SimNode, image: MetadataImage, topic: string, deletions: Deletion[]): void {
    const retentionMs = this.#retentionMs(node.id, image, topic);
    const partition = node.kafka?.broker?.replicas.get(topic, 0);
    if (partition === undefined || partition.isOffline) return;
    const { logStartOffset } = partition.log;
    const floor = this.#done.get(topic) ?? 0;
    const leaderEpoch = Math.max(partition.leaderEpoch, this.#leaderEpochs.get(topic) ?? 0);
    this.#leaderEpochs.set(topic, leaderEpoch);
    // Check only the current leader. A leader that was replaced while it was paused may have missed the deletion.
    if (partition.isLeader && partition.leaderEpoch === leaderEpoch && logStartOffset < floor)
      assert.fail(`${topic} starts at ${logStartOffset} on node ${node.id}, although it was deleted before ${floor}`);
    if (logStartOffset <= (deletions.at(-1)?.startOffset ?? 0)) return;
    deletions.push({ startOffset: logStartOffset, atMs: this.#nowMs(), retentionMs, node: node.id });
  }

  /** Returns the shortest retention that the node may currently apply. */
  #retentionMs(node: number, image: MetadataImage, topic: string): number {
    const key = `${node} ${topic}`;
    const known = this.#retentions.get(key);
    if (known?.image !== image) {
      const ms = retentionOf(image, topic);
      const isSame = known?.ms === ms;
      this.#retentions.set(key, {
        image,
        ms,
        beforeMs: isSame ? known.beforeMs : (known?.ms ?? ms),
        sinceMs: isSame ? known.sinceMs : this.#nowMs(),
      });
    }
    const { ms, beforeMs, sinceMs } = this.#retentions.get(key)!;
    return this.#nowMs() - sinceMs < APPLY_MS ? Math.min(ms, beforeMs) : ms;
  }
}

/**
 * Returns a topic's retention time in milliseconds. The result is Infinity if nothing is ever deleted, and negative if
 * the size limit may delete records of any age.
 */
function retentionOf({ configs }: MetadataImage, topic: string): number {
  const values = configs.get(ConfigResourceType.TOPIC, topic);
  if (values.get('cleanup.policy') !== 'delete') return Number.POSITIVE_INFINITY;
  if (Number(values.get('retention.bytes') ?? -1) >= 0) return Number.NEGATIVE_INFINITY;
  const retentionMs = Number(values.get('retention.ms') ?? -1);
  return retentionMs < 0 ? Number.POSITIVE_INFINITY : retentionMs;
}
