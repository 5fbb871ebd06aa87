/**
 * Finds the starting position of each partition. This is the committed offset or, if there is none, the offset that
 * `autoOffsetReset` selects.
 *
 * A result is applied only if the partition is still waiting for it, so a later seek takes precedence.
 */
import { partitionName } from '@skarab/base';
import { ClientError, clientError } from '../client-error.ts';
import type { AssignedPartition, Start } from '../core/consumer/assigned-partition.ts';
import type { Assignment } from '../core/consumer/assignment.ts';
import type { Position } from '../core/consumer/fetched-records.ts';
import { EARLIEST } from './consumer-config.ts';
import type { GroupOffsets } from './group-offsets.ts';
import type { OffsetLookup } from './offset-lookup.ts';

export interface PositionSources {
  /** The group's committed offsets, or undefined if the consumer has no group. */
  readonly offsets: GroupOffsets | undefined;
  readonly lookup: OffsetLookup;
  /**
   * Returns the ListOffsets timestamp at which a partition without a committed offset starts. Returns undefined if a
   * missing offset is an error.
   */
  readonly resetTimestamp: () => number | undefined;
  readonly timeoutMs: number;
  /** Called when a lookup fails. Unless the callback marks the partition as failed, its position is looked up again. */
  readonly onError: (partition: AssignedPartition, error: ClientError) => void;
  readonly onFound: () => void;
  /**
   * Called when a position was looked up with ListOffsets, because the partition has no committed offset or the
   * application has called `seek`.
   */
  readonly onReset: () => void;
}

interface Wanted {
  readonly partition: AssignedPartition;
  readonly start: Start;
}

export class StartingPositions {
  readonly #sources: PositionSources;
  readonly #inProgress = new Set<Start>();
  /** When the current wait for positions began. Undefined if every partition has a position. */
  waitingSinceMs: number | undefined;

  constructor(sources: PositionSources) {
    this.#sources = sources;
  }

  /** Starts lookups for the partitions that have neither a position nor a lookup in progress. */
  step(assignment: Assignment, nowMs: number): void {
    const wanted: Wanted[] = [];
    let isWaiting = false;
    for (const partition of assignment.active) {
      const { start, hasFailed } = partition;
      if (start === undefined || hasFailed) continue;
      isWaiting = true;
      if (!this.#inProgress.has(start)) wanted.push({ partition, start });
    }
    this.waitingSinceMs = isWaiting ? (this.waitingSinceMs ?? nowMs) : undefined;
    for (const [from, those] of Map.groupBy(wanted, ({ start }) => start.from)) void this.#find(from, those);
  }

  /**
   * Code path: client-consume, step 2 — finds each position, from the committed offset or else by `autoOffsetReset`.
   */
  async #find(from: Start['from'], wanted: readonly Wanted[]): Promise<void> {
    for (const { start } of wanted) this.#inProgress.add(start);
    try {
      const found = await this.#lookUp(from, wanted);
      for (const one of wanted)
        if (one.partition.start === one.start) this.#apply(one, found.get(partitionName(one.partition)));
    } catch (error) {
      const failure = clientError('cannot find the position', error);
      for (const { partition, start } of wanted)
        if (partition.start === start) this.#sources.onError(partition, failure);
    }
    for (const { start } of wanted) this.#inProgress.delete(start);
    this.#sources.onFound();
  }

  async #lookUp(from: Start['from'], wanted: readonly Wanted[]): Promise<ReadonlyMap<string, Position>> {
    const { offsets, lookup, timeoutMs, onFound, onReset } = this.#sources;
    const partitions = wanted.map(({ partition }) => partition);
    if (from !== 'committed') {
      const starts = new Map(wanted.map(({ partition, start }) => [partition, start]));
      return lookup.find(partitions, from, {}, (partition, position) => {
        if (partition.start !== starts.get(partition)) return;
        partition.seek(position);
        // After a restart, `earliest` would resolve to the same offset, but `latest` would resolve to a later offset
        // and skip records. So only positions other than `earliest` must be committed soon.
        if (from !== EARLIEST) onReset();
        onFound();
      });
    }
    return offsets === undefined ? new Map() : offsets.fetch(partitions, { timeoutMs });
  }

  #apply({ partition }: Wanted, position: Position | undefined): void {
    if (position !== undefined) {
      partition.seek(position);
      return;
    }
    const timestamp = this.#sources.resetTimestamp();
    if (timestamp !== undefined) {
      partition.restart(timestamp);
      return;
    }
    const text = `${partitionName(partition)} has no valid offset, and autoOffsetReset is none: seek to an offset first`;
    this.#sources.onError(partition, new ClientError('NO_OFFSET', text));
  }
}
