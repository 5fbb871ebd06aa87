/**
 * The offset map of a flow: the runs of each source partition, for each pair of topic IDs.
 *
 * Offsets mean nothing without their log. Suppose that a group is at offset 800, and that its translation is 800. Then
 * retention deletes the first 500 source records, and the remote topic is deleted and replicated again. The same record
 * is now at 300, and the old translation would skip 500 records. So a translation uses only the runs that were written
 * for the topic IDs that both topics have now.
 */
import { getOrInsert, partitionName } from '@skarab/base';
import type { TopicPartition } from '@skarab/connector';
import type { OffsetSync, PartitionRuns, TopicIds, Truncation } from './formats.ts';
import { FROM_START, OffsetRuns } from './offset-runs.ts';

/** The number of offset syncs per partition that JVM MirrorMaker keeps. */
const MAX_SYNCS = 64;
/** A superseded task may still write runs for former topics, so more than the latest pair of IDs is kept. */
const MAX_COPIES = 3;

const MAX_TRUNCATIONS = 64;

interface Copy extends TopicIds {
  readonly runs: OffsetRuns;
  truncations: readonly Truncation[];
}

const keyOf = ({ sourceId, targetId }: TopicIds): string => `${sourceId}/${targetId}`;

export class PartitionMap implements TopicPartition {
  readonly topic: string;
  readonly partition: number;
  /** When the partition was last replicated from its start, or 0. */
  startedMs = 0;
  /** When the copy was last begun in a new remote topic, or 0. Earlier gaps are not in it. */
  replacedMs = 0;
  readonly #maxRuns: number;
  /** In the order of their latest records. */
  readonly #copies = new Map<string, Copy>();
  /** The offset syncs of JVM MirrorMaker, which writes no map. They have no topic IDs, so their age must decide. */
  #syncs = new OffsetRuns(MAX_SYNCS);
  #mappedMs = -1;
  #syncedMs = 0;

  constructor({ topic, partition }: TopicPartition, maxRuns: number) {
    this.topic = topic;
    this.partition = partition;
    this.#maxRuns = maxRuns;
  }

  /** The topic IDs of the latest runs. */
  get latestIds(): TopicIds | undefined {
    return [...this.#copies.values()].at(-1);
  }

  runsOf(ids: TopicIds): OffsetRuns | undefined {
    return this.#copies.get(keyOf(ids))?.runs;
  }

  addRuns({ sourceId, targetId, runs, truncated }: PartitionRuns, timestamp: number): void {
    if (this.latestIds?.targetId !== targetId) this.replacedMs = runs[0]?.upstreamOffset === FROM_START ? timestamp : 0;
    const key = keyOf({ sourceId, targetId });
    const copy = this.#copies.get(key) ?? { sourceId, targetId, runs: new OffsetRuns(this.#maxRuns), truncations: [] };
    this.#copies.delete(key);
    this.#copies.set(key, copy);
    if (this.#copies.size > MAX_COPIES) this.#copies.delete(this.#copies.keys().next().value!);

    if (truncated !== undefined) {
      copy.runs.truncate(truncated[0]);
      copy.truncations = [truncated, ...copy.truncations].slice(0, MAX_TRUNCATIONS);
    }
    for (const run of runs) copy.runs.add(run);
    this.#mappedMs = timestamp;
    if (runs[0]?.upstreamOffset === FROM_START) [this.startedMs, this.#syncs] = [timestamp, new OffsetRuns(MAX_SYNCS)];
  }

  addSync({ upstreamOffset, downstreamOffset }: OffsetSync, timestamp: number): void {
    if (timestamp < this.startedMs) return;
    this.#syncs.addSync(upstreamOffset, downstreamOffset);
    this.#syncedMs = timestamp;
  }

  /** Returns the downstream offset, or undefined if `offset` is before all that is known of these topics. */
  translate(ids: TopicIds, committed: number): number | undefined {
    // A group may have committed a lost offset before the truncation. It has then not read the records that replace it.
    const truncations = this.#copies.get(keyOf(ids))?.truncations ?? [];
    const offset = truncations.reduce(
      (low, [start, end]) => (committed <= end ? Math.min(low, start) : low),
      committed,
    );
    const runs = this.runsOf(ids);
    const syncs = this.#syncs;
    const bySyncs = runs !== undefined || this.#syncedMs > this.#mappedMs ? syncs.translate(offset) : undefined;
    const byRuns = runs?.translate(offset);
    if (runs === undefined || byRuns === undefined) return bySyncs;

    // Use a sync only if it is past the nearest run. A sync inside a run may describe a second copy of the record.
    if (syncs.endOfRunAt(offset) <= runs.endOfRunAt(offset) || runs.covers(offset)) return byRuns;
    return Math.min(Math.max(byRuns, bySyncs ?? 0), runs.nextAfter(offset));
  }
}

export class OffsetMap {
  readonly #partitions = new Map<string, PartitionMap>();
  readonly #maxRuns: number;

  constructor(maxRuns: number) {
    this.#maxRuns = maxRuns;
  }

  get partitions(): PartitionMap[] {
    return [...this.#partitions.values()];
  }

  /** Returns the map of a source partition, which is empty if nothing is known of it. */
  of(partition: TopicPartition): PartitionMap {
    return getOrInsert(this.#partitions, partitionName(partition), () => new PartitionMap(partition, this.#maxRuns));
  }
}
