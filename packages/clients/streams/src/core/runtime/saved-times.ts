/**
 * Keeps the times of a store in its changelog, so that they always belong to its state.
 *
 * The same times are in the metadata of the committed offsets, where Java's library and other tasks read them. But a
 * tool that sets an offset erases its metadata, and a store that gets another input leaves it behind. Suppose that the
 * windows up to 10:30 are emitted then, and the store retains them. The next owner would emit them all again.
 */
import { findTime, type NamedTime, readCommitMetadata, writeCommitMetadata } from '../formats/commit-metadata.ts';
import { buildTimesRecord } from '../formats/saved-times.ts';
import type { Barrier } from '../task/stage-buffer.ts';
import type { TaskOffset } from '../task/task-ports.ts';
import { topicsOf } from '../topology/lineage.ts';
import type { Plan, Subtopology } from '../topology/plan.ts';
import type { LoggedStore } from './logged-store.ts';
import { WindowRenewal } from './window-renewal.ts';

const RENEWED = '#renewed';
const partitionTimeName = (topic: string): string => `#partition ${topic}`;

/** Returns the inputs whose tombstones take their timestamp from the partition time. */
export function findTimedTables({ nodes }: Subtopology, { applicationId }: Plan): string[] {
  return topicsOf(
    nodes.filter(({ source }) => source?.role === 'table' && source.extractor !== undefined),
    applicationId,
  );
}

export class SavedTimes {
  /** The last times that were restored or sent. */
  text: string | undefined;
  /** The times that the changelog had at the start. */
  readonly restored: readonly NamedTime[];
  /** Set for a window store or a session store. */
  readonly renewal: WindowRenewal | undefined;
  readonly #store: LoggedStore;
  readonly #tables: readonly string[];

  /** `tables` is the result of `findTimedTables`. */
  constructor(store: LoggedStore, tables: readonly string[]) {
    this.#store = store;
    this.#tables = tables;
    this.text = store.times;
    this.restored = readCommitMetadata(store.times ?? '').times;
    if ('retentionMs' in store.plan.layout) this.renewal = new WindowRenewal(store, this.#find(RENEWED) ?? -1);
  }

  /** Gives an offset the partition time that a tool has erased. */
  complete(offset: TaskOffset): TaskOffset {
    const partitionTimeMs = this.#find(partitionTimeName(offset.topic));
    if (partitionTimeMs === undefined || readCommitMetadata(offset.metadata).partitionTimeMs >= 0) return offset;
    return { ...offset, metadata: writeCommitMetadata({ partitionTimeMs, times: [] }) };
  }

  /**
   * Sends the times of a commit if they have changed. `hasWritten` says whether the commit has other records for the
   * changelog. The times then follow those in any case, because compaction keeps a tombstone for long only at the end
   * of a log.
   */
  save({ inputs, times }: Barrier, nowMs: number, hasWritten: boolean): void {
    const { plan, partition, send } = this.#store;
    const tables = inputs.filter(({ topic, timeMs }) => this.#tables.includes(topic) && timeMs >= 0);
    const own = [
      ...times.filter(([name]) => name === plan.name || name.startsWith(`${plan.name}#`)),
      ...tables.map(({ topic, timeMs }): NamedTime => [partitionTimeName(topic), timeMs]),
    ];
    // In a versioned store of Java's library, every record advances the stream time.
    const timestamp = plan.layout.kind === 'versioned' ? Math.min(...tables.map(({ timeMs }) => timeMs)) : nowMs;

    const sendTimes = (isNeeded: boolean): void => {
      const renewedAtMs = this.renewal?.renewedAtMs ?? -1;
      const all = renewedAtMs < 0 ? own : [...own, [RENEWED, renewedAtMs] as const];
      const text = writeCommitMetadata({ partitionTimeMs: -1, times: all });
      if (all.length === 0 || !Number.isFinite(timestamp) || (text === this.text && !isNeeded)) return;
      send(buildTimesRecord(plan.changelog!, partition, text, Math.floor(timestamp)));
      this.text = text;
    };

    // Retention goes by the newest timestamp in a segment, so the renewed windows go between two current ones.
    const isRenewing = this.renewal?.prepare(nowMs) === true;
    if (isRenewing) {
      sendTimes(true);
      this.renewal!.sendPage();
    }
    sendTimes(hasWritten || isRenewing);
  }

  #find(name: string): number | undefined {
    return findTime(new Map(this.restored), name);
  }
}
